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
    /** An operator asks a standby to become the primary without loss. */
    SWITCH_OVER,
    /** The standby that has got {@link #SWITCH_OVER} asks the primary to give up its role. */
    HAND_OVER,
    PROMOTE,
    RESEED,
    /** The report {@code cluster}, since a standby's leader has no client port. */
    CLUSTER,
    /** An operator sends a step to one shard of the site that is to become the primary. */
    SHARD_STEP,
    /** A standby passes a {@link #SHARD_STEP} on to its primary. */
    RELAYED_SHARD_STEP,
    /** The report {@code membership}. */
    MEMBERSHIP,
    CHANGE_MEMBERS;

    static FrameType of(int ordinal) {
        return ordinal >= 0 && ordinal < values().length ? values()[ordinal] : UNKNOWN;
    }
}
