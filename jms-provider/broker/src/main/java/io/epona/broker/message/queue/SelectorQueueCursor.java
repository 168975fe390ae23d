package io.epona.broker.message.queue;

import java.util.function.LongPredicate;

/** A selective consumer's position in a queue: one cursor per priority, created on demand. */
final class SelectorQueueCursor {
    private final QueuePriorityLane[] lanes;
    private final QueueEntryFilter filter;
    private final LongPredicate isFree;
    private final SelectorPriorityCursor[] cursors;
    private SelectorPriorityCursor found;

    /**
     * Creates a cursor before the first message.
     *
     * @param lanes the queue's own array, to which the queue adds lanes
     * @param isFree tests by group key whether the consumer may receive more of a group
     */
    SelectorQueueCursor(QueuePriorityLane[] lanes, QueueEntryFilter filter, LongPredicate isFree) {
        this.lanes = lanes;
        this.filter = filter;
        this.isFree = isFree;
        this.cursors = new SelectorPriorityCursor[lanes.length];
    }

    /** As {@link SelectorPriorityCursor#find}, the highest priority first. */
    boolean find(QueueDispatchTurn turn) {
        for (int priority = lanes.length - 1; priority >= 0; priority--) {
            if (lanes[priority] != null && cursor(priority).find(turn)) {
                found = cursors[priority];
                return true;
            } else if (turn.isOver() || turn.budget().isSpent()) {
                turn.noteUnfinished();
                return false;
            } else if (lanes[priority] != null && cursors[priority].isBlocked()) {
                // Do not try lower priorities: their messages could overtake those of the same group that the blocked
                // cursor has not reached.
                return false;
            }
        }
        return false;
    }

    private SelectorPriorityCursor cursor(int priority) {
        if (cursors[priority] == null) {
            cursors[priority] = new SelectorPriorityCursor(lanes[priority], filter, isFree);
        }
        return cursors[priority];
    }

    long skippedBytes() {
        long bytes = 0;
        for (SelectorPriorityCursor cursor : cursors) {
            bytes += cursor == null ? 0 : cursor.skippedBytes();
        }
        return bytes;
    }

    QueueEntryChunk foundChunk() {
        return found.foundChunk();
    }

    int foundIndex() {
        return found.foundIndex();
    }

    /**
     * Revisits the skipped messages of a group that is free or owned by the consumer. Returns whether there are any.
     */
    boolean offerSkipped(long key) {
        boolean isOffered = false;
        for (SelectorPriorityCursor cursor : cursors) {
            isOffered |= cursor != null && cursor.offerSkipped(key);
        }
        return isOffered;
    }

    /** Called when a message becomes ready again. */
    void onReturned(QueueEntryChunk chunk, int index) {
        for (SelectorPriorityCursor cursor : cursors) {
            if (cursor != null && cursor.lane() == chunk.lane()) {
                cursor.onReturned(chunk.number(index));
            }
        }
    }
}
