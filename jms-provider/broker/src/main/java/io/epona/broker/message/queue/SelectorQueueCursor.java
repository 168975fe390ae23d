package io.epona.broker.message.queue;

import java.util.function.IntFunction;
import java.util.function.LongPredicate;

/** A selective consumer's position in a queue: one cursor per priority, created on demand. */
final class SelectorQueueCursor {
    private final QueuePriorityLane[] lanes;
    private final QueueEntryFilter filter;
    private final LongPredicate isFree;
    private final SelectorPriorityCursor[] cursors;
    private final Runnable onWake;
    private SelectorPriorityCursor found;

    /** Null unless the consumer is indexed. */
    private int[] keys;

    private IntFunction<LaneIndexer> indexers;
    private boolean isIdle;
    private long exhaustedTurn;
    private boolean isListedAsSkipping;

    /** The messages that earlier cursors of its selector have rejected. */
    private long formerRejectedCount;

    /**
     * Creates a cursor before the first message.
     *
     * @param lanes the queue's own array, to which the queue adds lanes
     * @param isFree tests by group key whether the consumer may receive more of a group
     * @param onWake runs when the cursor ceases to be {@linkplain #isIdle idle}
     */
    SelectorQueueCursor(QueuePriorityLane[] lanes, QueueEntryFilter filter, LongPredicate isFree, Runnable onWake) {
        this.lanes = lanes;
        this.filter = filter;
        this.isFree = isFree;
        this.onWake = onWake;
        this.cursors = new SelectorPriorityCursor[lanes.length];
    }

    QueueEntryFilter filter() {
        return filter;
    }

    /** @param newIndexers returns the indexer of a priority */
    void useIndex(int[] newKeys, IntFunction<LaneIndexer> newIndexers) {
        keys = newKeys;
        indexers = newIndexers;
        for (int priority = 0; priority < cursors.length; priority++) {
            if (cursors[priority] != null) {
                cursors[priority].useIndex(keys, indexers.apply(priority));
            }
        }
    }

    /** Skips what earlier cursors of the same selector have examined. It must not have searched yet. */
    void continueFrom(SelectorProgress progress) {
        formerRejectedCount = progress.rejectedCount();
        for (int priority = 0; priority < lanes.length; priority++) {
            if (lanes[priority] != null && progress.lastScannedNumber(priority) > 0) {
                cursor(priority).continueFrom(progress);
            }
        }
    }

    /** How many messages this cursor and those that it continues have rejected. */
    long rejectedCount() {
        long count = formerRejectedCount;
        for (SelectorPriorityCursor cursor : cursors) {
            count += cursor == null ? 0 : cursor.rejectedCount();
        }
        return count;
    }

    SelectorProgress progress() {
        SelectorProgress progress = new SelectorProgress(rejectedCount());
        for (SelectorPriorityCursor cursor : cursors) {
            if (cursor != null) {
                cursor.saveTo(progress);
            }
        }
        return progress;
    }

    boolean isIndexed() {
        return keys != null;
    }

    /** Whether the cursor is indexed, and will find nothing until a message is offered to it. */
    boolean isIdle() {
        return isIdle;
    }

    private void wake() {
        exhaustedTurn = 0;
        if (isIdle) {
            isIdle = false;
            for (SelectorPriorityCursor cursor : cursors) {
                if (cursor != null) {
                    cursor.skipIndexed();
                }
            }
            onWake.run();
        }
    }

    /** As {@link SelectorPriorityCursor#find}, the highest priority first. */
    boolean find(QueueDispatchTurn turn) {
        if (isIdle) {
            return false;
        }
        SelectorPriorityCursor higher = null;
        for (int priority = lanes.length - 1; priority >= 0; priority--) {
            if (lanes[priority] == null) {
                continue;
            } else if (higher != null && (higher.isBlocked() || higher.isIndexBehind())) {
                // Do not try lower priorities: their messages could overtake those that the higher cursor has not
                // reached, even within a group.
                return false;
            } else if (cursor(priority).find(turn)) {
                found = cursors[priority];
                return true;
            } else if (turn.isOver() || turn.budget().isSpent()) {
                turn.noteUnfinished();
                return false;
            }
            higher = cursors[priority];
        }
        isIdle = isIndexed() && isDrained();
        exhaustedTurn = turn.number();
        return false;
    }

    /** Whether the cursor has examined all visible messages in this turn, as far as they are indexed. */
    boolean isExhausted(QueueDispatchTurn turn) {
        return isIdle || exhaustedTurn == turn.number();
    }

    private boolean isDrained() {
        for (SelectorPriorityCursor cursor : cursors) {
            if (cursor != null && !cursor.isDrained()) {
                return false;
            }
        }
        return true;
    }

    private SelectorPriorityCursor cursor(int priority) {
        if (cursors[priority] == null) {
            cursors[priority] = new SelectorPriorityCursor(lanes[priority], filter, isFree);
            if (isIndexed()) {
                cursors[priority].useIndex(keys, indexers.apply(priority));
            }
        }
        return cursors[priority];
    }

    boolean hasSkipped() {
        for (SelectorPriorityCursor cursor : cursors) {
            if (cursor != null && cursor.hasSkipped()) {
                return true;
            }
        }
        return false;
    }

    boolean isListedAsSkipping() {
        return isListedAsSkipping;
    }

    void setListedAsSkipping(boolean isListed) {
        isListedAsSkipping = isListed;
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
        if (isOffered) {
            wake();
        }
        return isOffered;
    }

    /** Called when a message becomes ready again, or when the index offers one. */
    void onReturned(QueueEntryChunk chunk, int index) {
        wake();
        for (SelectorPriorityCursor cursor : cursors) {
            if (cursor != null && cursor.lane() == chunk.lane()) {
                cursor.onReturned(chunk.number(index));
            }
        }
    }
}
