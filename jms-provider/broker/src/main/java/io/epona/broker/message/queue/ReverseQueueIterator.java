package io.epona.broker.message.queue;

import java.util.stream.IntStream;

/**
 * Iterates over a queue against the order of delivery, including in-flight messages, from a message number down. A new
 * iterator can continue where an earlier one stopped, even if the queue has changed.
 */
public final class ReverseQueueIterator {
    private final MessageQueue queue;
    private final long lastNumber;
    private int priority;
    /** The highest number that is yet to be visited at this priority. */
    private long nextNumber;

    private QueueEntryChunk chunk;
    private int index;

    /** @param lastNumber messages with higher numbers are skipped */
    public ReverseQueueIterator(MessageQueue queue, long lastNumber) {
        this.queue = queue;
        this.lastNumber = lastNumber;
        this.nextNumber = lastNumber;
    }

    /** An iterator that continues after the current message. */
    public ReverseQueueIterator copy() {
        ReverseQueueIterator copy = new ReverseQueueIterator(queue, lastNumber);
        copy.priority = priority;
        copy.nextNumber = nextNumber;
        return copy;
    }

    /**
     * Advances to the next message. Returns false at the end, or if the budget is spent or awaits a page. The queue
     * must not change between calls.
     */
    public boolean next(QueueScanBudget budget) {
        while (!isAtEnd() && !budget.isSpent()) {
            budget.chargeEntry();
            if (chunk != null && index > 0) {
                index--;
            } else if (!enterChunk()) {
                budget.awaitRead();
                return false;
            }
            if (chunk == null) {
                priority++;
                nextNumber = lastNumber;
                continue;
            }
            nextNumber = chunk.number(index) - 1;
            if (!chunk.isGone(index)) {
                return true;
            }
        }
        return false;
    }

    /** Finds the next entry of the current priority, if there is one. Returns false if its page is being loaded. */
    private boolean enterChunk() {
        QueuePriorityLane lane = queue.entries().lanes[priority];
        QueueEntryChunk next =
                lane == null ? null : lane.chunks().get(lane.chunks().indexAtOrBefore(nextNumber));
        chunk = next != null && next.fetch(-QueueEntryChunk.PAGES_AHEAD) ? next : null;
        index = chunk == null ? 0 : chunk.indexAfter(nextNumber) - 1;
        return chunk == next;
    }

    /** Steps back before the current message. */
    public void stepBack() {
        nextNumber++;
        chunk = null;
    }

    /** Counts the messages that are yet to be visited. It pages in at most one chunk of each priority. */
    public long countRemaining() {
        long[] count = {0};
        for (int each = priority; each < MessageQueue.PRIORITIES; each++) {
            long last = each == priority ? nextNumber : lastNumber;
            if (queue.entries().lanes[each] != null) {
                queue.entries().lanes[each].chunks().forEach(counted -> count[0] += countUpTo(counted, last));
            }
        }
        return count[0];
    }

    private static long countUpTo(QueueEntryChunk counted, long last) {
        if (counted.liveCount() == 0 || counted.lastNumber() <= last) {
            return counted.liveCount();
        }
        int end = counted.firstNumber() > last ? 0 : counted.indexAfter(last);
        return IntStream.range(0, end).filter(at -> !counted.isGone(at)).count();
    }

    public boolean isAtEnd() {
        return priority == MessageQueue.PRIORITIES;
    }

    /** The priority of the current message. */
    public int priority() {
        return priority;
    }

    public QueueEntryChunk chunk() {
        return chunk;
    }

    public int index() {
        return index;
    }
}
