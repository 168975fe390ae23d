package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.collections.LongHeap;

/**
 * Offers the skipped messages of a queue's groups to the consumers that own these groups, and finds them again when
 * such a consumer has its turn. Each consumer keeps its offers in a heap.
 */
final class OwnedGroupOffers {
    /** An offer has the rank of its priority above its message number, so that offers sort in the order of delivery. */
    private static final int RANK_SHIFT = MessageNumbers.BITS;

    private static final long NUMBER_MASK = (1L << RANK_SHIFT) - 1;

    private final QueuePriorityLane[] lanes;
    private int count;
    private QueueEntryChunk foundChunk;
    private int foundIndex;

    OwnedGroupOffers(QueuePriorityLane[] lanes) {
        this.lanes = lanes;
    }

    /** Offers the group's first skipped message of each priority. Returns whether there is any. */
    boolean offer(LongHeap offers, long key) {
        boolean isOffered = false;
        for (int priority = 0; priority < lanes.length; priority++) {
            long number = lanes[priority] == null ? 0 : lanes[priority].firstSkipped(key);
            if (number != 0) {
                assert number <= NUMBER_MASK;
                isOffered = true;
                count += offers.add((long) (lanes.length - priority) << RANK_SHIFT | number) ? 1 : 0;
            }
        }
        return isOffered;
    }

    /** Whether no consumer has an offer. */
    boolean isEmpty() {
        return count == 0;
    }

    /** Finds the first offer that is still valid; {@link #foundChunk} and {@link #foundIndex} then identify it. */
    boolean find(QueueDispatchTurn turn, LongHeap offers) {
        while (!offers.isEmpty()) {
            long number = offers.peek() & NUMBER_MASK;
            QueuePriorityLane lane = laneOf(number);
            if (lane != null) {
                foundChunk = lane.foundChunk();
                foundIndex = lane.foundIndex();
                if (turn.hides(foundChunk, foundIndex)) {
                    turn.noteHidden();
                    return false;
                } else if (lane.firstSkipped(foundKey()) == number) {
                    return true;
                }
            }
            dropFirst(offers);
        }
        return false;
    }

    private QueuePriorityLane laneOf(long number) {
        for (QueuePriorityLane lane : lanes) {
            if (lane != null && lane.isReady(number) && lane.find(number)) {
                return lane;
            }
        }
        return null;
    }

    QueueEntryChunk foundChunk() {
        return foundChunk;
    }

    int foundIndex() {
        return foundIndex;
    }

    long foundKey() {
        return MessageGroupKey.key(foundChunk.group(foundIndex));
    }

    /** Whether the message from {@link #find} precedes the one that a lane found. The lane is null if none did. */
    boolean isFoundNext(QueuePriorityLane lane, QueueEntryChunk chunk, int index) {
        if (lane != foundChunk.lane() && foundChunk.lane().hasReturnedBefore(foundChunk.number(foundIndex))) {
            // An earlier message of the group may have been requeued behind one that is not durable yet.
            return false;
        } else if (lane == null || lane == foundChunk.lane()) {
            return lane == null || foundChunk.number(foundIndex) <= chunk.number(index);
        }
        for (int priority = lanes.length - 1; lanes[priority] != lane; priority--) {
            if (lanes[priority] == foundChunk.lane()) {
                return true;
            }
        }
        return false;
    }

    /** The message is offered again after the next change of its group. */
    void dropFirst(LongHeap offers) {
        offers.removeFirst();
        count--;
    }

    void dropAll(LongHeap offers) {
        while (!offers.isEmpty()) {
            dropFirst(offers);
        }
    }
}
