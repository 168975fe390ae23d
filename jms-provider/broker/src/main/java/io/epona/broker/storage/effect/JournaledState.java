package io.epona.broker.storage.effect;

import java.util.List;
import java.util.function.Consumer;

/**
 * A part of the broker's state, other than messages, that is stored in the journal. Before compaction drops the oldest
 * segment, everything recorded only there must be rewritten, and a checkpoint must contain all of the state. Anything
 * omitted is lost.
 */
public interface JournaledState {
    /** The steps that write this state to a checkpoint. Changes made in the meantime follow in the log. */
    List<Consumer<JournalEffectWriter>> checkpointSteps();

    /**
     * Rewrites the records of this state that lie before a position.
     *
     * @param effects writes to the journal
     * @param budget must admit each item; the rewrite is complete if it has refused none
     */
    void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget);

    /** The approximate size of the rewritten records in the log; may be 0 if it is small. */
    default long recordedLength() {
        return 0;
    }

    /**
     * Called when the log has been truncated to start at a position, also on a follower or standby, which is still in
     * recovery.
     */
    default void forgetBefore(long position) {
        // Most implementations update their positions when they rewrite their records.
    }
}
