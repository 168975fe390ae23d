package io.epona.broker.queue;

/**
 * What a queue or subscription has at this time, or several together, and what has come and gone since the broker's start.
 *
 * @param oldestNumber the number of the oldest message that does not wait for its time, 0 if there is none
 * @param added how many messages have come
 * @param removed how many have left, for whatever reason
 */
public record QueueFigures(
        long messages,
        long bytes,
        long inFlight,
        long delayed,
        long consumers,
        long oldestNumber,
        long added,
        long removed) {
    /** Of none. */
    public static final QueueFigures NONE = new QueueFigures(0, 0, 0, 0, 0, 0, 0, 0);

    /** Event loop only. */
    public static QueueFigures of(MessageQueue queue) {
        long oldest = 0;
        for (Lane lane : queue.lanes) {
            oldest = lane == null ? oldest : older(oldest, lane.oldestNumber());
        }
        return new QueueFigures(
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

    /** Of both. */
    public QueueFigures plus(QueueFigures other) {
        return new QueueFigures(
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
