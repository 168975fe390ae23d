package io.epona.protocol.message;

/** The two properties with which a broker names the sender of a message. */
public final class SenderProperties {
    /** The name of the user who sent the message. */
    public static final String USER_ID = "JMSXUserID";

    /**
     * Repeats {@link #USER_ID}. Applications and frameworks copy all properties when they forward a
     * message, and the broker tells by this one that the sender has inherited the name instead of claiming it.
     */
    public static final String STAMP = "JMS_Epona_StampedUser";

    private SenderProperties() {}
}
