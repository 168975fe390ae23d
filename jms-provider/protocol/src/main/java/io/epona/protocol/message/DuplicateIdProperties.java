package io.epona.protocol.message;

import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.text.Utf8;
import org.agrona.DirectBuffer;

/** The properties of duplicate detection. */
public final class DuplicateIdProperties {
    /** Holds the id, unless the destination names another property. */
    public static final String ID = "JMS_Epona_DuplicateId";

    /**
     * Set by the broker: where the message has been sent with which id. Applications, frameworks and older clients copy
     * all properties when they send a received message again, and the broker tells it from a repeat by this one.
     */
    public static final String TRAIL = "JMS_Epona_DuplicateTrail";

    /** The broker ignores a longer trail, and writes none. */
    public static final int MAX_TRAIL_LENGTH = 528;

    /** The most that {@link #trailLength} returns. */
    public static final int MAX_TRAIL_PROPERTY_LENGTH = 64 + MAX_TRAIL_LENGTH;

    private static final byte[] TRAIL_NAME = Utf8.encode(TRAIL);

    private DuplicateIdProperties() {}

    /** Like {@link #trailLength(EncodedMessage, ValueReader)}, for any bytes. They do not count towards the limit. */
    public static int trailLength(DirectBuffer buffer, int offset, int length) {
        EncodedMessage message = new EncodedMessage();
        return message.wrap(buffer, offset, length) && message.isWellFormed()
                ? trailLength(message, new ValueReader())
                : 0;
    }

    /** The bytes that the trail takes in a well-formed message; 0 if it has none, or its properties are malformed. */
    public static int trailLength(EncodedMessage message, ValueReader reader) {
        if (message.length(MessagePart.PROPERTIES) <= TRAIL_NAME.length) {
            return 0;
        }
        try {
            message.properties(reader);
            for (int start = reader.position(); reader.next(); start = reader.position()) {
                if (reader.hasName(TRAIL_NAME)) {
                    return Math.min(MAX_TRAIL_PROPERTY_LENGTH, reader.position() - start);
                }
            }
            return 0;
        } catch (MalformedMessageException e) {
            return 0;
        }
    }
}
