package io.epona.broker.message.queue;

import io.epona.broker.message.MessageAges;

/**
 * A snapshot of the gauges of one or more queues or subscriptions, and their counters since the broker started.
 *
 * @param oldestNumber the number of the oldest message that is not delayed, or 0
 * @param added how many messages were added
 * @param removed how many were removed, for any reason
 */
public record QueueStatistics(
        long messages,
        long bytes,
        long inFlight,
        long delayed,
        long consumers,
        long oldestNumber,
        long added,
        long removed) {
    /** All zeros. */
    public static final QueueStatistics NONE = new QueueStatistics(0, 0, 0, 0, 0, 0, 0, 0);

    /** Event loop only. */
    public static QueueStatistics of(MessageQueue queue) {
        long oldest = 0;
        for (QueuePriorityLane lane : queue.entries().lanes) {
            oldest = lane == null ? oldest : older(oldest, lane.oldestNumber());
        }
        return new QueueStatistics(
                queue.messageCount(),
                queue.byteCount(),
                queue.lockedCount(),
                queue.delayedCount(),
                queue.consumerCount(),
                oldest,
                queue.entries().addedCount(),
                queue.recovery().recoveredCount() + queue.entries().addedCount() - queue.messageCount());
    }

    /**
     * A lower bound of the numbers of a queue's messages from a number on, whatever their states; the highest long if
     * there are none. It pages nothing in, and is exact unless that would be needed.
     */
    public static long lowestNumberFrom(MessageQueue queue, long number) {
        long lowest = Long.MAX_VALUE;
        for (QueuePriorityLane lane : queue.entries().lanes) {
            lowest = lane == null ? lowest : Math.min(lowest, lowestNumberFrom(lane.chunks(), number));
        }
        return lowest;
    }

    private static long lowestNumberFrom(QueueChunkList chunks, long number) {
        QueueEntryChunk chunk = chunks.chunkBeyond(number - 1);
        for (; chunk != null && !chunk.isPagedOut(); chunk = chunks.chunkBeyond(chunk.lastNumber())) {
            for (int index = chunk.indexAfter(number - 1); index < chunk.size(); index++) {
                if (!chunk.isGone(index)) {
                    return chunk.number(index);
                }
            }
        }
        return chunk == null ? Long.MAX_VALUE : Math.max(number, chunk.firstNumber());
    }

    private static long older(long number, long other) {
        return number == 0 || other != 0 && other < number ? other : number;
    }

    /** The age of the oldest message that is not delayed, or 0. */
    public long oldestAgeMs(long nowMs, MessageAges ages) {
        return oldestNumber == 0 ? 0 : Math.max(0, nowMs - ages.arrivalMs(oldestNumber));
    }

    /** The sum of both. */
    public QueueStatistics plus(QueueStatistics other) {
        return new QueueStatistics(
                messages + other.messages,
                bytes + other.bytes,
                inFlight + other.inFlight,
                delayed + other.delayed,
                consumers + other.consumers,
                older(oldestNumber, other.oldestNumber),
                added + other.added,
                removed + other.removed);
    }
}
