package io.epona.broker.message.queue;

import io.epona.broker.message.collections.MessageNumberRanges;
import io.epona.broker.message.match.KeyIndexBudget;
import io.epona.broker.message.match.MessageKeyIndex;
import io.epona.broker.message.selector.MessageKeys;

/**
 * Reads each new or requeued message of a lane once for all indexed consumers, notifies those that it may match, and
 * maintains the lane's {@link MessageKeyIndex}. Older messages are indexed backwards, and only in proportion to the
 * scans that this would have saved, so that no consumer waits for a deep backlog to be read.
 */
final class LaneIndexer {
    private static final int BACKFILL_PER_MISS = 2;

    private final QueuePriorityLane lane;
    private final Consumers consumers;
    private final MessageKeyIndex keys;
    /**
     * Requeued messages that the consumers do not know of yet. They are not read at once, since the caller may be
     * reading another.
     */
    private final MessageNumberRanges returned = new MessageNumberRanges();

    private long backfillCredit;
    /** Whether the last update has stopped at a message that is not durable yet. */
    private boolean isHidden;

    /** The indexed consumers of the queue. */
    interface Consumers {
        /** Returns null if the message is corrupt or malformed. */
        MessageKeys read(QueueEntryChunk chunk, int index);

        /** Notifies those that the message that was just read may match. */
        void offer(QueueEntryChunk chunk, int index);
    }

    /** @param start the messages up to this number are not new */
    LaneIndexer(QueuePriorityLane lane, long start, Consumers consumers, KeyIndexBudget budget) {
        this.lane = lane;
        this.consumers = consumers;
        this.keys = new MessageKeyIndex(budget, start, this::mayExist);
    }

    MessageKeyIndex keys() {
        return keys;
    }

    /** The requeued messages that have not been offered yet. */
    MessageNumberRanges returned() {
        return returned;
    }

    /** Pages nothing in. */
    private boolean mayExist(long number) {
        QueueEntryChunk chunk = lane.chunks().chunkAt(number);
        if (chunk == null || chunk.isPagedOut()) {
            return chunk != null && chunk.firstNumber() <= number && number <= chunk.lastNumber();
        }
        int index = chunk.indexOf(number);
        return index >= 0 && !chunk.isGone(index);
    }

    void onReturned(long number) {
        if (number <= keys.to()) {
            returned.add(number);
        }
    }

    /** A seek or a handover adds messages with numbers that the index and the cursors may have passed. */
    void onAdded(long number) {
        if (number <= keys.to()) {
            keys.clear();
            returned.add(number);
        }
    }

    /** Called when a cursor has examined a message in vain. */
    void onMiss(long number) {
        backfillCredit += number <= keys.from() ? BACKFILL_PER_MISS : 0;
    }

    /** Whether the consumers know of all messages up to this one, so that it cannot overtake any. */
    boolean hasOfferedThrough(long number) {
        return number <= keys.to() && (returned.isEmpty() || number < returned.first());
    }

    /** Whether another update could offer more. */
    boolean isBehind() {
        return !returned.isEmpty() || !isHidden && lane.chunks().chunkBeyond(keys.to()) != null;
    }

    /** Offers the requeued and the new messages, as far as the budget lasts. */
    void update(QueueDispatchTurn turn, QueueScanBudget budget) {
        isHidden = false;
        while (!budget.isSpent()
                && lane.findReadyIn(returned)
                && fetch(turn, lane.foundChunk(), lane.foundIndex(), budget)) {
            returned.removeThrough(returned.first());
            QueueEntryChunk chunk = lane.foundChunk();
            int index = lane.foundIndex();
            read(chunk, index, budget);
            consumers.offer(chunk, index);
        }
        if (!budget.isSpent() && lane.isAwaitingPage()) {
            budget.awaitRead();
        }
        while (!budget.isSpent() && isBehind()) {
            QueueEntryChunk chunk = lane.chunks().chunkBeyond(keys.to());
            if (!chunk.fetch()) {
                budget.awaitRead();
                return;
            }
            for (int index = chunk.indexAfter(keys.to()); index < chunk.size() && !budget.isSpent(); index++) {
                isHidden = isHidden(turn, chunk, index);
                if (isHidden) {
                    turn.noteHidden();
                    return;
                } else if (fetch(turn, chunk, index, budget)) {
                    append(chunk, index, budget);
                }
            }
        }
    }

    private static boolean fetch(QueueDispatchTurn turn, QueueEntryChunk chunk, int index, QueueScanBudget budget) {
        if (!chunk.isGone(index) && !turn.verifier().fetch(chunk, index, Integer.MAX_VALUE)) {
            budget.awaitRead();
        }
        return !budget.isAwaitingRead();
    }

    private void append(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
        budget.chargeEntry();
        if (chunk.isGone(index)) {
            keys.extendTo(chunk.number(index));
            return;
        }
        MessageKeys found = read(chunk, index, budget);
        // The offer comes first, because an idle cursor resumes at the end of the index.
        consumers.offer(chunk, index);
        if (found == null) {
            keys.extendTo(chunk.number(index));
            keys.clear();
        } else {
            keys.append(chunk.number(index), found);
        }
    }

    /** Indexes older messages. */
    void backfill(QueueDispatchTurn turn, QueueScanBudget budget) {
        while (backfillCredit > 0 && !budget.isSpent()) {
            budget.chargeEntry();
            backfillCredit = keys.mayGrow() && tryPrepend(turn, budget) ? backfillCredit - 1 : 0;
        }
    }

    private boolean tryPrepend(QueueDispatchTurn turn, QueueScanBudget budget) {
        QueueEntryChunk chunk = lane.chunks().get(lane.chunks().indexAtOrBefore(keys.from()));
        if (chunk == null) {
            keys.extendTo(0);
            return false;
        } else if (!chunk.fetch(-QueueEntryChunk.PAGES_AHEAD)) {
            budget.awaitRead();
            return true;
        }
        int index = chunk.indexAfter(keys.from()) - 1;
        if (chunk.isGone(index)) {
            keys.extendTo(chunk.number(index) - 1);
            return true;
        } else if (!turn.verifier().fetch(chunk, index, 0)) {
            // Nobody waits for the backfill, so it continues in whichever turn comes next.
            int first = 0;
            while (first < index && (chunk.isGone(first) || turn.verifier().fetch(chunk, first, index - first))) {
                first++;
            }
            budget.awaitRead();
            return true;
        }
        MessageKeys found = isHidden(turn, chunk, index) ? null : read(chunk, index, budget);
        if (found != null) {
            keys.prepend(chunk.number(index), found);
        }
        return found != null;
    }

    private static boolean isHidden(QueueDispatchTurn turn, QueueEntryChunk chunk, int index) {
        return chunk.state(index) == QueueEntryState.READY && turn.hides(chunk, index);
    }

    private MessageKeys read(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
        budget.chargeMessage(chunk.length(index), 0);
        return consumers.read(chunk, index);
    }
}
