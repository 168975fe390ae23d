package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;

/**
 * Offers the skipped messages of a queue's groups to the consumers that own these groups, and finds them again when
 * such a consumer has its turn.
 */
final class OwnedGroupOffers {
    private final QueuePriorityLane[] lanes;
    private final Admission admission;
    private int count;
    private QueueEntryChunk foundChunk;
    private int foundIndex;

    interface Admission {
        /** Whether the consumer may receive a message of the group now. */
        boolean admits(QueueConsumer consumer, long key);
    }

    OwnedGroupOffers(QueuePriorityLane[] lanes, Admission admission) {
        this.lanes = lanes;
        this.admission = admission;
    }

    /** Offers the group's first skipped message of each priority. Returns whether there is any. */
    boolean offer(QueueConsumer owner, long key) {
        boolean isOffered = false;
        for (int priority = 0; priority < lanes.length; priority++) {
            long number = lanes[priority] == null ? 0 : lanes[priority].firstSkipped(key);
            if (number != 0) {
                isOffered = true;
                count += owner.offer(priority, number) ? 1 : 0;
            }
        }
        return isOffered;
    }

    /** Whether no consumer has an offer. */
    boolean isEmpty() {
        return count == 0;
    }

    /** Finds a message offered to the consumer; {@link #foundChunk} and {@link #foundIndex} then identify it. */
    boolean find(QueueDispatchTurn turn, QueueConsumer consumer) {
        while (consumer.firstOffer() != 0) {
            long number = consumer.firstOffer();
            QueuePriorityLane lane = laneOf(number);
            if (lane != null) {
                foundChunk = lane.foundChunk();
                foundIndex = lane.foundIndex();
                long key = MessageGroupKey.key(foundChunk.group(foundIndex));
                if (turn.hides(foundChunk, foundIndex)) {
                    turn.noteHidden();
                    return false;
                } else if (lane.firstSkipped(key) == number && admission.admits(consumer, key)) {
                    return true;
                }
            }
            // The message is offered again after the next change.
            consumer.dropOffer();
            count--;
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

    void drop(QueueConsumer consumer) {
        while (consumer.firstOffer() != 0) {
            consumer.dropOffer();
            count--;
        }
    }
}
