package io.epona.broker.message.queue;

import io.epona.broker.message.collections.DeadlineHeap;

/**
 * What a restart or failover needs to know about a chunk, so that it can leave the entries on disk. All but the numbers
 * describe only the entries that have not been removed.
 *
 * @param retainedBytes see {@link QueueEntryChunk#retainedBytes}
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
        private static final Deadlines NONE = new Deadlines(DeadlineHeap.NEVER, 0, DeadlineHeap.NEVER, 0, false);

        private static Deadlines of(QueueEntryChunk chunk, boolean isForRestart) {
            long earliestExpirationMs = DeadlineHeap.NEVER;
            int delayedCount = 0;
            long earliestDueMs = DeadlineHeap.NEVER;
            long latestDueMs = 0;
            boolean hasRedelivery = false;
            for (int i = 0; i < chunk.size(); i++) {
                if (!isCounted(chunk, i, isForRestart)) {
                    continue;
                }
                if (chunk.expirationMs(i) != 0) {
                    earliestExpirationMs = Math.min(earliestExpirationMs, chunk.expirationMs(i));
                }
                if (chunk.state(i) == QueueEntryState.DELAYED) {
                    delayedCount++;
                    earliestDueMs = Math.min(earliestDueMs, chunk.dueMs(i));
                    latestDueMs = Math.max(latestDueMs, chunk.dueMs(i));
                    hasRedelivery |= chunk.deliveryCount(i) > 0;
                }
            }
            return new Deadlines(earliestExpirationMs, delayedCount, earliestDueMs, latestDueMs, hasRedelivery);
        }
    }

    /** Most chunks have no deadlines, and share one instance for that. */
    public ChunkSummary {
        deadlines = deadlines.equals(Deadlines.NONE) ? Deadlines.NONE : deadlines;
    }

    /** @param isForRestart whether to describe the chunk as a restart restores it, with numbers of surviving entries only */
    static ChunkSummary of(QueueEntryChunk chunk, boolean isForRestart) {
        int count = 0;
        long firstNumber = isForRestart ? Long.MAX_VALUE : chunk.firstNumber();
        long lastNumber = isForRestart ? 0 : chunk.lastNumber();
        long lowestPosition = Long.MAX_VALUE;
        long highestPosition = Long.MIN_VALUE;
        long retainedBytes = 0;
        long byteCount = 0;
        boolean isGrouped = false;
        for (int i = 0; i < chunk.size(); i++) {
            if (isCounted(chunk, i, isForRestart)) {
                count++;
                firstNumber = Math.min(firstNumber, chunk.number(i));
                lastNumber = Math.max(lastNumber, chunk.number(i));
                lowestPosition = Math.min(lowestPosition, chunk.position(i));
                highestPosition = Math.max(highestPosition, chunk.position(i));
                retainedBytes += chunk.share(i);
                byteCount += chunk.length(i);
                isGrouped |= MessageGroupKey.asSent(chunk.group(i)) != MessageGroupKey.NONE;
            }
        }
        return new ChunkSummary(
                count,
                firstNumber,
                lastNumber,
                lowestPosition,
                highestPosition,
                retainedBytes,
                byteCount,
                isGrouped,
                chunk.mayHaveDeadlines() ? Deadlines.of(chunk, isForRestart) : Deadlines.NONE);
    }

    private static boolean isCounted(QueueEntryChunk chunk, int index, boolean isForRestart) {
        return isForRestart ? PackedEntries.survivesRestart(chunk, index) : !chunk.isGone(index);
    }
}
