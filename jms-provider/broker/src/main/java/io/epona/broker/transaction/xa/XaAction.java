package io.epona.broker.transaction.xa;

/** The cells of the table in {@link XaVerb}. */
enum XaAction {
    /** Prepares the branch, unless it has no work or must roll back. */
    VOTE,
    /** Commits the branch without a prepare, unless it must roll back. */
    ONE_PHASE,
    /** Commits a prepared branch. */
    APPLY,
    /** Publishes the sends, and leaves the branch committing. */
    PUBLISH,
    /** Rolls the branch back, and completes it. */
    UNDO,
    /** Completes a branch that the broker has rolled back, and reports the reason. */
    REPORT_ABORT,
    /** Rolls the branch back, and dead-letters its sends. */
    DIVERT,
    /** Commits the branch heuristically. */
    FORCE_APPLY,
    /** Rolls the branch back heuristically. */
    FORCE_UNDO,
    /** Rolls an unprepared branch back, and keeps it for its transaction manager. */
    ABORT,
    /** Reports success, because the request has taken effect before. */
    CONFIRM,
    /** Reports XAER_PROTO. */
    REJECT,
    /** Prepares the branch as a coordinator or participant, even if it has no work. */
    SHARD_VOTE,
    /** Commits the coordinator's branch, and pins the outcome. */
    DECIDE,
    /** Commits a participant's branch. */
    FOLLOW,
    /** Reports XAER_RMFAIL, because the shards decide the branch. */
    DEFER
}
