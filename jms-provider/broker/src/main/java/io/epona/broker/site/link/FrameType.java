package io.epona.broker.site.link;

/** The frames of the site link. The ordinals are sent, so new ones go at the end. */
enum FrameType {
    /** Stands for any type of a later release. */
    UNKNOWN,
    LOGIN,
    PROOF,
    /** The last response to a request that has succeeded. */
    OK,
    /** A response that is followed by another. */
    PARTIAL,
    REJECTED,
    /** The node cannot speak for its site: it is a follower, or in recovery. */
    NO_AGENT,
    REPLICATE,
    STATUS,
    /** From an operator, to the site that is to become the primary. */
    SWITCH_OVER,
    /** From that site, to the primary. */
    HAND_OVER,
    PROMOTE,
    RESEED,
    /** The report {@code cluster}, since a standby's leader has no client port. */
    CLUSTER,
    /** From an operator, to one shard of the site that is to become the primary. */
    SHARD_STEP,
    /** From that site, to the primary. */
    RELAYED_SHARD_STEP,
    /** The report {@code membership}. */
    MEMBERSHIP,
    CHANGE_MEMBERS;

    static FrameType of(int ordinal) {
        return ordinal >= 0 && ordinal < values().length ? values()[ordinal] : UNKNOWN;
    }
}
