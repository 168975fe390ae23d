package io.epona.broker.message.queue;

import io.epona.broker.message.collections.IdentitySearch;
import io.epona.broker.message.match.KeyIndexBudget;
import io.epona.broker.message.match.SelectorIndex;
import io.epona.broker.message.selector.MessageKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The cursors of a queue's selective consumers. From the second selector on, those with an equality condition are
 * indexed: they examine only the messages that have one of their keys. The index outlives its consumers, since a
 * requester opens one for each reply.
 */
final class SelectorCursorSet implements LaneIndexer.Consumers {
    /** An index without consumers is dropped once it has missed this many messages more than it has keys. */
    private static final int MAX_MISSED = 4096;

    private static final int REMOVALS_PER_PURGE = 1024;
    private static final int MAX_PURGES_PER_TURN = 4;

    private final QueuePriorityLane[] lanes;
    private final KeyIndexBudget heap;
    private final LaneIndexer[] indexers;
    /** Indexing has a budget of its own, so that fast producers cannot stop the deliveries. */
    private final QueueScanBudget budget = new QueueScanBudget();

    private final List<SelectorQueueCursor> unindexed = new ArrayList<>(1);
    /** The cursors that may have skipped messages of busy groups. */
    private final List<SelectorQueueCursor> skipping = new ArrayList<>(0);
    /** The cursor that is searching, or null. A search may expire a message, which offers its group. */
    private SelectorQueueCursor searching;
    /** Null until the second selector. */
    private SelectorIndex<SelectorQueueCursor> indexed;

    private final ClosedCursors closed;
    private boolean hadSelector;
    private boolean isLastReadIntact;
    private long missesLeft;
    private long purgedRemovals;

    /** @param lanes the queue's own array, to which the queue adds lanes */
    SelectorCursorSet(QueuePriorityLane[] lanes, KeyIndexBudget heap) {
        this.lanes = lanes;
        this.heap = heap;
        this.indexers = new LaneIndexer[lanes.length];
        this.closed = new ClosedCursors(heap);
    }

    boolean isEmpty() {
        return unindexed.isEmpty() && !hasIndexed();
    }

    private boolean hasIndexed() {
        return indexed != null && !indexed.members().isEmpty();
    }

    void add(SelectorQueueCursor cursor) {
        closed.restore(cursor);
        boolean hasSelector = cursor.filter().selector() != null;
        if (hasSelector && hadSelector && indexed == null) {
            indexed = new SelectorIndex<>();
            unindexed.removeIf(this::tryIndex);
        }
        hadSelector |= hasSelector;
        if (indexed == null || !tryIndex(cursor)) {
            unindexed.add(cursor);
        }
    }

    private boolean tryIndex(SelectorQueueCursor cursor) {
        int fieldCount = indexed.fieldCount();
        int[] keys = indexed.chooseKeys(cursor.filter().selector());
        if (keys == null) {
            return false;
        }
        for (int priority = 0; priority < lanes.length; priority++) {
            QueuePriorityLane lane = lanes[priority];
            if (indexers[priority] != null && indexed.fieldCount() > fieldCount) {
                indexers[priority].keys().clear();
            } else if (indexers[priority] == null && lane != null && lane.last() != null && !hasIndexed()) {
                indexers[priority] = new LaneIndexer(lane, lane.last().lastNumber(), this, heap);
            }
        }
        indexed.add(cursor, keys);
        cursor.useIndex(keys, this::indexer);
        return true;
    }

    private LaneIndexer indexer(int priority) {
        if (indexers[priority] == null) {
            indexers[priority] = new LaneIndexer(lanes[priority], 0, this, heap);
        }
        return indexers[priority];
    }

    /** The cursor must have put back any message that it has found but not delivered. */
    void remove(SelectorQueueCursor cursor) {
        closed.save(cursor);
        skipping.remove(cursor);
        if (!IdentitySearch.remove(unindexed, cursor) && indexed != null) {
            indexed.remove(cursor);
            missesLeft = MAX_MISSED + keyCount();
            if (!hasIndexed() && !indexed.hasRoomForField()) {
                dropIndex();
            }
        }
    }

    /** Returns all heap to the budget, because the lanes are gone. No indexed cursor may search afterwards. */
    void onLanesDropped() {
        closed.clear();
        dropIndex();
    }

    private void dropIndex() {
        for (LaneIndexer indexer : indexers) {
            if (indexer != null) {
                indexer.keys().clear();
            }
        }
        Arrays.fill(indexers, null);
        indexed = null;
    }

    private long keyCount() {
        long count = 0;
        for (LaneIndexer indexer : indexers) {
            count += indexer == null ? 0 : indexer.keys().keyCount();
        }
        return count;
    }

    void onAdded(int priority, long number) {
        closed.onReady(priority, number);
        if (indexed != null && !hasIndexed() && --missesLeft < 0) {
            dropIndex();
        } else if (indexers[priority] != null) {
            indexers[priority].onAdded(number);
        }
    }

    /** Called when a message becomes ready again. */
    void onReturned(QueueEntryChunk chunk, int index) {
        closed.onReady(chunk.lane().priority(), chunk.number(index));
        for (int i = 0; i < unindexed.size(); i++) {
            unindexed.get(i).onReturned(chunk, index);
        }
        for (int priority = 0; priority < lanes.length && hasIndexed(); priority++) {
            if (lanes[priority] == chunk.lane()) {
                indexer(priority).onReturned(chunk.number(index));
            }
        }
    }

    /** Indexes the messages that have arrived since the last turn, and wakes the cursors that they may match. */
    void beginTurn(QueueDispatchTurn turn) {
        if (!hasIndexed()) {
            return;
        }
        budget.refillLike(turn.budget());
        for (int priority = lanes.length - 1; priority >= 0; priority--) {
            if (lanes[priority] != null) {
                indexer(priority).update(turn, budget);
            }
        }
        for (LaneIndexer indexer : indexers) {
            if (indexer != null) {
                indexer.backfill(turn, budget);
            }
        }
    }

    /** Drops the keys of removed messages while they are the majority, at a pace that follows the queue's removals. */
    void purge(long messageCount, long removedCount) {
        for (int i = 0; i < MAX_PURGES_PER_TURN && removedCount - purgedRemovals >= REMOVALS_PER_PURGE; i++) {
            if (indexed == null || keyCount() <= 2 * messageCount * indexed.fieldCount()) {
                purgedRemovals = removedCount;
                return;
            }
            purgedRemovals += REMOVALS_PER_PURGE / indexed.fieldCount();
            for (LaneIndexer indexer : indexers) {
                if (indexer != null) {
                    indexer.keys().purgeNextBlock();
                }
            }
        }
    }

    /** The result of a turn, given what is left to index. */
    DispatchStopReason resultWithIndex(DispatchStopReason result) {
        if (result == DispatchStopReason.LIMIT || !isBehind()) {
            return result;
        }
        return budget.isAwaitingRead() ? DispatchStopReason.AWAITING_READ : DispatchStopReason.LIMIT;
    }

    /** Whether the indexed cursors need another turn to learn of all messages. */
    boolean isBehind() {
        for (int priority = 0; priority < lanes.length && hasIndexed(); priority++) {
            if (lanes[priority] != null && indexer(priority).isBehind()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public MessageKeys read(QueueEntryChunk chunk, int index) {
        isLastReadIntact = indexed.members().getFirst().filter().readKeys(chunk, index, indexed.messageKeys());
        return isLastReadIntact ? indexed.messageKeys() : null;
    }

    @Override
    public void offer(QueueEntryChunk chunk, int index) {
        List<SelectorQueueCursor> candidates = candidates();
        for (int i = 0; i < candidates.size(); i++) {
            candidates.get(i).onReturned(chunk, index);
        }
    }

    private List<SelectorQueueCursor> candidates() {
        return isLastReadIntact ? indexed.candidates() : indexed.members();
    }

    /** The indexed cursors that a message may match. Valid until the next message is read. */
    List<SelectorQueueCursor> candidates(QueueEntryChunk chunk, int index) {
        read(chunk, index);
        return candidates();
    }

    /** As {@link SelectorQueueCursor#find}. */
    boolean find(SelectorQueueCursor cursor, QueueDispatchTurn turn) {
        searching = cursor;
        boolean isFound = cursor.find(turn);
        searching = null;
        turn.endScan();
        listIfSkipping(cursor);
        return isFound;
    }

    private void listIfSkipping(SelectorQueueCursor cursor) {
        if (cursor != null && !cursor.isListedAsSkipping() && cursor.hasSkipped()) {
            cursor.setListedAsSkipping(true);
            skipping.add(cursor);
        }
    }

    /** Makes the cursors revisit the messages that they skipped in a group. Returns whether there are any. */
    boolean offerSkipped(long key) {
        listIfSkipping(searching);
        boolean isOffered = false;
        for (int i = skipping.size() - 1; i >= 0; i--) {
            isOffered |= skipping.get(i).offerSkipped(key);
            if (!skipping.get(i).hasSkipped()) {
                skipping.remove(i).setListedAsSkipping(false);
            }
        }
        return isOffered;
    }

    /** The heap size of the index of the cursors. The {@link KeyIndexBudget} counts that of the messages. */
    long heapBytes() {
        return indexed == null ? 0 : indexed.heapBytes();
    }
}
