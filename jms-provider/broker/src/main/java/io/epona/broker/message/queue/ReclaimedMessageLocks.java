package io.epona.broker.message.queue;

/** Locks messages by number for those who already hold them: a resuming consumer, or a recovered XA branch. */
public final class ReclaimedMessageLocks {
    private ReclaimedMessageLocks() {}

    /** Whether the message's group is blocked, or has messages in flight at another consumer. */
    public static boolean isGroupElsewhere(MessageQueue queue, long messageNumber, QueueConsumer consumer) {
        QueuePriorityLane lane =
                queue.dispatcher().groups() == null ? null : queue.entries().laneOf(messageNumber);
        return lane != null && queue.dispatcher().groups().isElsewhere(consumer, lane.foundChunk(), lane.foundIndex());
    }

    /** Whether the queue has the message, and no earlier delivery of it is recorded. */
    public static boolean isUnflagged(MessageQueue queue, long messageNumber) {
        QueuePriorityLane lane = queue.entries().laneOf(messageNumber);
        return lane != null && lane.foundChunk().history(lane.foundIndex()) == 0;
    }

    /** Locks and visits the message with this number for a resuming client that claims to hold it. */
    public static MessageReclaimResult lockHeld(MessageQueue queue, long messageNumber, QueueEntryVisitor visitor) {
        QueuePriorityLane lane = queue.entries().laneOf(messageNumber);
        if (lane == null) {
            return MessageReclaimResult.GONE;
        }
        QueueEntryChunk chunk = lane.foundChunk();
        int index = lane.foundIndex();
        if (chunk.state(index) != QueueEntryState.READY) {
            return MessageReclaimResult.TAKEN;
        }
        queue.lock(chunk, index);
        if (queue.horizon() != null) {
            queue.horizon().onDelivered(chunk, index, 1);
        }
        visitor.onEntry(chunk, index);
        return MessageReclaimResult.LOCKED;
    }

    /** Locks and visits the message with this number for a recovered XA branch or a handover, if it is present. */
    public static void lockNumber(MessageQueue queue, long messageNumber, QueueEntryVisitor visitor) {
        QueuePriorityLane lane = queue.entries().laneOf(messageNumber);
        if (lane == null) {
            return;
        }
        QueueEntryChunk chunk = lane.foundChunk();
        int index = lane.foundIndex();
        if (chunk.state(index) == QueueEntryState.DELAYED) {
            // The message was delayed before the branch consumed it.
            queue.entries().onDelayEnded();
            queue.makeReady(chunk, index);
        }
        if (chunk.state(index) == QueueEntryState.READY) {
            queue.lock(chunk, index);
            visitor.onEntry(chunk, index);
        }
    }
}
