package io.epona.broker.message.queue;

import io.epona.broker.message.collections.DeadlineHeap;

/**
 * A summary of a chunk, which lets a restart or failover leave its entries on disk. All but the numbers describe only
 * the entries that have not been removed.
 *
 * @param retainedBytes the journal bytes that the entries retain
 * @param byteCount the total length of the messages
 */
public record ChunkSummary(
        int count,
        long firstNumber,
        long lastNumber,
        long lowestPosition,
        long highestPosition,
        long retainedBytes,
        long byteCount,
        boolean isGrouped,
        Deadlines deadlines) {

    /**
     * The expirations and delays of a chunk.
     *
     * @param earliestExpirationMs {@link DeadlineHeap#NEVER} if no message expires
     * @param earliestDueMs {@link DeadlineHeap#NEVER} if no message is delayed
     * @param latestDueMs 0 if no message is delayed
     * @param hasRedelivery whether a delayed message has been delivered before
     */
    public record Deadlines(
            long earliestExpirationMs, int delayedCount, long earliestDueMs, long latestDueMs, boolean hasRedelivery) {
        static final Deadlines NONE = new Deadlines(DeadlineHeap.NEVER, 0, DeadlineHeap.NEVER, 0, false);
    }

    /** Most chunks have no deadlines, and share one instance for that. */
    public ChunkSummary {
        deadlines = deadlines.equals(Deadlines.NONE) ? Deadlines.NONE : deadlines;
    }
}
