package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.ChunkSummary.Deadlines;

/** Computes the {@link ChunkSummary} of a chunk, which it pages in. */
final class ChunkSummarizer {
    private ChunkSummarizer() {}

    /** Whether a restart restores the entry. */
    static boolean survivesRestart(QueueEntryChunk chunk, int index) {
        return !chunk.isGone(index)
                && chunk.position(index) >= 0
                && !QueueEntryAttributes.isSpilled(chunk.traits(index));
    }

    /**
     * @param isForRestart whether to describe the chunk as a restart restores it, with numbers of surviving entries
     *     only
     */
    static ChunkSummary summarize(QueueEntryChunk chunk, boolean isForRestart) {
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
                chunk.mayHaveDeadlines() ? deadlinesOf(chunk, isForRestart) : Deadlines.NONE);
    }

    private static boolean isCounted(QueueEntryChunk chunk, int index, boolean isForRestart) {
        return isForRestart ? survivesRestart(chunk, index) : !chunk.isGone(index);
    }

    private static Deadlines deadlinesOf(QueueEntryChunk chunk, boolean isForRestart) {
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
