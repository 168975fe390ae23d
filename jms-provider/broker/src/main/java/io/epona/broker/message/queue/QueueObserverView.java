package io.epona.broker.message.queue;

/**
 * An {@link QueueEntryObserver}'s view of a queue: entries are scanned once, in small batches, and looked up by number.
 */
public final class QueueObserverView {
    private final MessageQueue queue;
    private QueueEntryChunk foundChunk;
    private int foundIndex;
    private boolean isAwaitingRead;

    /** Replaces the queue's observer. All entries count as not scanned. */
    public QueueObserverView(MessageQueue queue, QueueEntryObserver observer) {
        this.queue = queue;
        release(queue);
        queue.setObserver(observer);
    }

    /** The observer of a queue, null if it has none. */
    public static QueueEntryObserver observerOf(MessageQueue queue) {
        return queue.observer();
    }

    /** Whether a queue has an observer that {@linkplain QueueEntryObserver#blocksDispatch blocks its dispatch}. */
    public static boolean isBlocked(MessageQueue queue) {
        return queue.observer() != null
                && !queue.isDiscarded()
                && queue.observer().blocksDispatch();
    }

    /** Removes a queue's observer. */
    public static void release(MessageQueue queue) {
        queue.setObserver(null);
        for (QueuePriorityLane lane : queue.entries().lanes) {
            if (lane != null) {
                lane.observe(null, 0);
            }
        }
    }

    /** Loads what a scan needs of a message. */
    @FunctionalInterface
    public interface Fetcher {
        /** Returns false if the scan has to wait for a read. */
        boolean fetch(QueueEntryChunk chunk, int index);
    }

    /**
     * Visits entries that have not been scanned. The visitor must not change the queue.
     *
     * @return how many were scanned, including removed ones; less than the limit if none is left, or the scan {@link
     * #isAwaitingRead}
     */
    public int scan(int limit, Fetcher fetcher, QueueEntryVisitor visitor) {
        int count = 0;
        isAwaitingRead = false;
        for (QueuePriorityLane lane : queue.entries().lanes) {
            if (lane != null && count < limit && !isAwaitingRead) {
                count += scan(lane, limit - count, fetcher, visitor);
            }
        }
        return count;
    }

    /** Whether the last scan has stopped because a fetch failed. */
    public boolean isAwaitingRead() {
        return isAwaitingRead;
    }

    private int scan(QueuePriorityLane lane, int limit, Fetcher fetcher, QueueEntryVisitor visitor) {
        int count = 0;
        QueueEntryChunk chunk = null;
        int index = 0;
        while (count < limit) {
            if (chunk == null || index == chunk.size()) {
                chunk = lane.chunks().chunkBeyond(lane.observedNumber());
                isAwaitingRead = chunk != null && !chunk.fetch();
                if (chunk == null || isAwaitingRead) {
                    break;
                }
                index = chunk.indexAfter(lane.observedNumber());
            }
            if (!chunk.isGone(index) && !fetcher.fetch(chunk, index)) {
                isAwaitingRead = true;
                break;
            }
            lane.observe(queue.observer(), chunk.number(index));
            if (!chunk.isGone(index)) {
                visitor.onEntry(chunk, index);
            }
            index++;
            count++;
        }
        return count;
    }

    /** Whether the message with this number is in the queue; {@link #chunk} and {@link #index} then identify it. */
    public boolean find(long number) {
        for (QueuePriorityLane lane : queue.entries().lanes) {
            QueueEntryChunk chunk = lane == null ? null : lane.chunks().chunkAt(number);
            int index = chunk == null ? -1 : chunk.indexOf(number);
            if (index >= 0 && !chunk.isGone(index)) {
                foundChunk = chunk;
                foundIndex = index;
                return true;
            }
        }
        return false;
    }

    /** The chunk of the entry that was found last. */
    public QueueEntryChunk chunk() {
        return foundChunk;
    }

    /** Its index in that chunk. */
    public int index() {
        return foundIndex;
    }
}
