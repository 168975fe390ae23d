package io.epona.broker.message.queue;

/**
 * Iterates over a queue in delivery order, including in-flight messages, up to a message number. A new iterator can
 * continue from the priority and number where an earlier one stopped, even if the queue has changed; no state has to be
 * kept in between.
 */
public final class QueueIterator {
    private final MessageQueue queue;
    private final long lastNumber;
    private int priority;
    private long number;
    private QueueEntryChunk chunk;
    private int index;

    /**
     * Creates an iterator that starts after a message.
     *
     * @param lastNumber messages with higher numbers arrived later and are skipped
     * @param priority the priority of that message; {@link MessageQueue#PRIORITIES} - 1 to start at the head
     * @param number the number of that message; 0 to start at the head
     */
    public QueueIterator(MessageQueue queue, long lastNumber, int priority, long number) {
        this.queue = queue;
        this.lastNumber = lastNumber;
        this.priority = Math.min(priority, MessageQueue.PRIORITIES - 1);
        this.number = number;
    }

    /**
     * Advances to the next message. Returns false at the end, or if the budget is spent or awaits a page. The queue
     * must not change between calls.
     */
    public boolean next(QueueScanBudget budget) {
        while (priority >= 0 && !budget.isSpent()) {
            budget.chargeEntry();
            if (chunk != null && index + 1 < chunk.size()) {
                index++;
            } else if (!enterChunk()) {
                budget.awaitRead();
                return false;
            }
            if (chunk == null || chunk.number(index) > lastNumber) {
                priority--;
                number = 0;
                chunk = null;
                continue;
            }
            number = chunk.number(index);
            if (!chunk.isGone(index)) {
                return true;
            }
        }
        return false;
    }

    /** Finds the next entry of the current priority, if there is one. Returns false if its page is being loaded. */
    private boolean enterChunk() {
        QueueEntryChunk next = queue.entries().chunkBeyond(priority, number);
        chunk = next != null && next.fetch() ? next : null;
        index = chunk == null ? 0 : chunk.indexAfter(number);
        return chunk == next;
    }

    /** Stops the scan before the current message, whose fetch has failed. */
    public void awaitRead(QueueScanBudget budget) {
        stepBack();
        budget.awaitRead();
    }

    /** Steps back before the current message. The queue may change until the next call of {@link #next}. */
    public void stepBack() {
        number--;
        pause();
    }

    /** Lets the queue change until the next call of {@link #next}. */
    public void pause() {
        chunk = null;
    }

    /** Whether all messages have been visited. */
    public boolean isAtEnd() {
        return priority < 0;
    }

    /** The priority of the current message. */
    public int priority() {
        return priority;
    }

    /** The number of the current message; 0 before the first one of a priority. */
    public long number() {
        return number;
    }

    /** The chunk of the current message. */
    public QueueEntryChunk chunk() {
        return chunk;
    }

    /** The index of the current message in {@link #chunk()}. */
    public int index() {
        return index;
    }
}
