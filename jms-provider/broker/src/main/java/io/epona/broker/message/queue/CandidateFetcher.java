package io.epona.broker.message.queue;

/**
 * Fetches the messages that one filtered scan has to evaluate. It reads further ahead the more of them it evaluates, so
 * that a scan which ends early, or for which an index rules out most messages, reads little.
 */
public final class CandidateFetcher {
    /** Reading ahead pays while at least one in this many messages is evaluated. */
    private static final int GROWTH = 16;

    private static final int MAX_AHEAD_COUNT = 2048;

    private int aheadCount;

    /**
     * Whether a message may match, and can be evaluated without waiting for the disk. If it only has to be read first,
     * the budget {@linkplain QueueScanBudget#isAwaitingRead says so}.
     */
    public boolean fetch(QueueEntryFilter filter, QueueEntryChunk chunk, int index, QueueScanBudget budget) {
        if (!filter.mayMatch(chunk, index, budget)) {
            aheadCount = Math.max(0, aheadCount - 1);
            return false;
        } else if (budget.isAwaitingRead() || !filter.fetch(chunk, index, aheadCount)) {
            budget.awaitRead();
            return false;
        }
        aheadCount = Math.min(MAX_AHEAD_COUNT, aheadCount + GROWTH);
        return true;
    }

    /** Called when the scan has passed an unknown number of messages. */
    void onJump() {
        aheadCount /= 2;
    }
}
