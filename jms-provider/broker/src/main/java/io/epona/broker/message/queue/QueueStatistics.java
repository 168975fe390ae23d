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
        for (QueuePriorityLane lane : queue.lanes) {
            oldest = lane == null ? oldest : older(oldest, lane.oldestNumber());
        }
        return new QueueStatistics(
                queue.messageCount(),
                queue.byteCount(),
                queue.lockedCount(),
                queue.delayedCount(),
                queue.consumerCount(),
                oldest,
                queue.addedCount,
                queue.recovery().recoveredCount() + queue.addedCount - queue.messageCount());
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
