package io.epona.broker.queue;

import java.util.function.LongPredicate;

/** A selective consumer's position in a queue: one cursor per priority, created on demand. */
final class SelectiveCursor {
    private final Lane[] lanes;
    private final EntryFilter filter;
    private final LongPredicate isFree;
    private final LaneCursor[] cursors;
    private LaneCursor found;

    /**
     * Creates a cursor before the first message.
     *
     * @param lanes the queue's own array, to which the queue adds lanes
     * @param isFree tests by group key whether the consumer may receive more of a group
     */
    SelectiveCursor(Lane[] lanes, EntryFilter filter, LongPredicate isFree) {
        this.lanes = lanes;
        this.filter = filter;
        this.isFree = isFree;
        this.cursors = new LaneCursor[lanes.length];
    }

    /** As {@link LaneCursor#find}, the highest priority first. */
    boolean find(Turn turn) {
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

    private LaneCursor cursor(int priority) {
        if (cursors[priority] == null) {
            cursors[priority] = new LaneCursor(lanes[priority], filter, isFree);
        }
        return cursors[priority];
    }

    EntryChunk foundChunk() {
        return found.foundChunk();
    }

    int foundIndex() {
        return found.foundIndex();
    }

    /**
     * Revisits the skipped messages of a group that is free or owned by the consumer. Returns whether there are any.
     */
    boolean offerPassed(long key) {
        boolean isOffered = false;
        for (LaneCursor cursor : cursors) {
            isOffered |= cursor != null && cursor.offerPassed(key);
        }
        return isOffered;
    }

    /** Called when a message becomes ready again. */
    void onReturned(EntryChunk chunk, int index) {
        for (LaneCursor cursor : cursors) {
            if (cursor != null && cursor.lane() == chunk.lane()) {
                cursor.onReturned(chunk.number(index));
            }
        }
    }
}
