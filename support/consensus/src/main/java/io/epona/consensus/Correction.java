package io.epona.consensus;

/**
 * A rule that Aeron Cluster lacks. A node follows all; only the simulation leaves one out, to show that it is needed.
 */
public enum Correction {
    /** A leader commits only by acknowledgements of its own term, never by the position in a canvass or a vote. */
    OWN_TERM_ACKNOWLEDGEMENTS,

    /**
     * A node ignores the leaders of terms before the latest that it knows, and steps down when it learns of a later
     * one.
     */
    TERM_CHECK,

    /**
     * A node records its leader's term before it acknowledges anything, so that it votes by the log that was counted.
     */
    TERM_BEFORE_ACKNOWLEDGEMENT,

    /** Replaying earlier terms does not lower the term by which a node votes and truncates. */
    MONOTONIC_LOG_TERM,

    /** A term ends where the next one begins, also after a truncation. */
    TERM_BOUNDARIES,

    /** A delayed announcement of a term does not truncate that term's own entries. */
    DELAYED_ANNOUNCEMENTS,

    /** A leader that loses its quorum steps down, also while it waits for a snapshot to be committed. */
    QUORUM_DURING_SNAPSHOT,

    /** The consensus module takes part in every snapshot that its service takes, also in one of an earlier term. */
    REPLAYED_SNAPSHOTS,

    /** A quorum of votes wins a ballot at once, whoever denies or withholds theirs. */
    MAJORITY_VOTE,

    /** A ballot that times out makes the next one longer, until the fsyncs of the votes fit into it. */
    ADAPTIVE_BALLOTS,

    /** A node starts its election over when its leader, or its quorum, stays silent. */
    ELECTION_TIMEOUTS,

    /**
     * A new leader closes the sessions of former ones. After a few quick elections they would leave no room for its
     * own.
     */
    STALE_SESSIONS,
    /** A catch-up ends near the end of the leader's log, which a follower never quite reaches under a steady load. */
    CATCH_UP_UNDER_LOAD
}
