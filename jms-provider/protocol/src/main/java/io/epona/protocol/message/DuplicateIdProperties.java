package io.epona.protocol.message;

/** The properties of duplicate detection. */
public final class DuplicateIdProperties {
    /** Holds the id, unless the destination names another property. */
    public static final String ID = "JMS_Epona_DuplicateId";

    /**
     * Set by the broker: where the message has been sent with which id. Applications, frameworks and older clients copy
     * all properties when they send a received message again, and the broker tells it from a repeat by this one.
     */
    public static final String TRAIL = "JMS_Epona_DuplicateTrail";

    private DuplicateIdProperties() {}
}
