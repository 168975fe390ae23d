package io.epona.broker.queue;

import java.util.function.LongPredicate;

/** A selective consumer's position in a queue: one cursor per priority, created on demand. */
final class SelectorCursor {
    private final PriorityLane[] lanes;
    private final QueueEntryFilter filter;
    private final LongPredicate isFree;
    private final SelectorLaneCursor[] cursors;
    private SelectorLaneCursor found;

    /**
     * Creates a cursor before the first message.
     *
     * @param lanes the queue's own array, to which the queue adds lanes
     * @param isFree tests by group key whether the consumer may receive more of a group
     */
    SelectorCursor(PriorityLane[] lanes, QueueEntryFilter filter, LongPredicate isFree) {
        this.lanes = lanes;
        this.filter = filter;
        this.isFree = isFree;
        this.cursors = new SelectorLaneCursor[lanes.length];
    }

    /** As {@link SelectorLaneCursor#find}, the highest priority first. */
    boolean find(DispatchTurn turn) {
        for (int priority = lanes.length - 1; priority >= 0; priority--) {
            if (lanes[priority] != null && cursor(priority).find(turn)) {
                found = cursors[priority];
                return true;
            } else if (turn.isOver() || turn.budget().isSpent()) {
                turn.noteUnfinished();
                return false;
            }
        }
        return false;
    }

    private SelectorLaneCursor cursor(int priority) {
        if (cursors[priority] == null) {
            cursors[priority] = new SelectorLaneCursor(lanes[priority], filter, isFree);
        }
        return cursors[priority];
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
        for (SelectorLaneCursor cursor : cursors) {
            isOffered |= cursor != null && cursor.offerSkipped(key);
        }
        return isOffered;
    }

    /** Called when a message becomes ready again. */
    void onReturned(QueueEntryChunk chunk, int index) {
        for (SelectorLaneCursor cursor : cursors) {
            if (cursor != null && cursor.lane() == chunk.lane()) {
                cursor.onReturned(chunk.number(index));
            }
        }
    }
}
