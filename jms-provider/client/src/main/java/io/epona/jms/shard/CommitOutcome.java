package io.epona.jms.shard;

import io.epona.jms.link.ClientSession;
import io.epona.jms.send.LocalTransactionState;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.xa.MultiShardBranch;
import java.util.List;

/** All that a session has yet to tell the application about its last commit. */
sealed interface CommitOutcome {
    CommitOutcome NONE = new None();
    CommitOutcome RUNNING = new Running();

    /** The application knows the outcome. */
    record None() implements CommitOutcome {}

    /**
     * The commit was sent to its only shard. If its caller was interrupted or has timed out, the next call waits for
     * it.
     */
    record Pending(ClientSession session, LocalTransactionState.Commit commit) implements CommitOutcome {}

    /** A thread is preparing or committing a cross-shard transaction. */
    record Running() implements CommitOutcome {}

    /**
     * A cross-shard transaction is prepared, and its commit has timed out. The next call repeats that, unless one of
     * its shards was removed.
     */
    record Undecided(MultiShardBranch branch, List<ClientSession> parts) implements CommitOutcome {}

    /** The broker has forgotten the outcome. A repeated commit says so again, until there is new work or a rollback. */
    record Forgotten(ErrorCodeAndText cause) implements CommitOutcome {}

    /** The shard was removed before it responded. The next call says so, and it then counts as forgotten. */
    record Unknown(ErrorCodeAndText cause) implements CommitOutcome {}

    /** Whether another commit may begin. */
    default boolean isSettled() {
        return this instanceof None || this instanceof Forgotten;
    }

    /** Whether this outcome may be followed by another. */
    default boolean permits(CommitOutcome next) {
        if (next instanceof Pending) {
            return isSettled();
        } else if (next instanceof Running) {
            return isSettled() || this instanceof Undecided;
        } else if (next instanceof Undecided) {
            return this instanceof Running;
        } else if (next instanceof Unknown) {
            return this instanceof Pending || this instanceof Undecided;
        }
        return true;
    }
}
