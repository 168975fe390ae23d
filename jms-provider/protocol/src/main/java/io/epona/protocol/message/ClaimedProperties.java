package io.epona.protocol.message;

import io.epona.protocol.text.Utf8;

/** Finds the properties that a receiver takes for statements of the broker, but that a sender can set too. */
public final class ClaimedProperties {
    /** The destination that a dead letter comes from, and to which an operator returns it. */
    public static final String ORIGINAL_DESTINATION = "JMS_Epona_OriginalDestination";

    /** The flag for {@link SenderProperties#USER_ID}. */
    public static final int USER_ID = 1;

    /** The flag for {@link SenderProperties#STAMP}. */
    public static final int STAMP = 2;

    /** The flag for {@link #ORIGINAL_DESTINATION}. */
    public static final int ORIGIN = 4;

    private static final byte[] STAMP_NAME = Utf8.encode(SenderProperties.STAMP);
    private static final byte[] ORIGIN_NAME = Utf8.encode(ORIGINAL_DESTINATION);

    private ClaimedProperties() {}

    /** Returns the flags of those that are among the properties, up to the first malformed one. */
    public static int find(ValueReader properties) {
        int found = 0;
        try {
            while (properties.next()) {
                if (SenderStamper.isUserId(properties)) {
                    found |= USER_ID;
                } else if (properties.hasName(STAMP_NAME)) {
                    found |= STAMP;
                } else if (isOrigin(properties)) {
                    found |= ORIGIN;
                }
            }
            return found;
        } catch (MalformedMessageException e) {
            // No receiver and no selector can read further.
            return found;
        }
    }

    /** Whether the current property is {@link #ORIGINAL_DESTINATION}. */
    public static boolean isOrigin(ValueReader property) {
        return property.hasName(ORIGIN_NAME);
    }
}
