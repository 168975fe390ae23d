package io.epona.broker.queue;

/** Locks messages by number for those who already hold them: a resuming consumer, or a recovered XA branch. */
public final class HeldMessageLocks {
    private HeldMessageLocks() {}

    /** Whether a message belongs to a group of which another consumer has something, or which waits. */
    public static boolean isGroupElsewhere(MessageQueue queue, long messageNumber, QueueConsumer consumer) {
        Lane lane = queue.line().groups() == null ? null : queue.laneOf(messageNumber);
        return lane != null && queue.line().groups().isElsewhere(consumer, lane.foundChunk(), lane.foundIndex());
    }

    /** Locks the message with this number for a resuming client that says it holds it, and shows it. */
    public static HeldState lockHeld(MessageQueue queue, long messageNumber, EntryVisitor visitor) {
        Lane lane = queue.laneOf(messageNumber);
        if (lane == null) {
            return HeldState.GONE;
        }
        EntryChunk chunk = lane.foundChunk();
        int index = lane.foundIndex();
        if (chunk.state(index) != EntryState.READY) {
            return HeldState.TAKEN;
        }
        queue.lock(chunk, index);
        visitor.onEntry(chunk, index);
        return HeldState.LOCKED;
    }

    /** Recovery is over: locks the message with this number for a prepared branch and shows it, if it is there. */
    public static void lockNumber(MessageQueue queue, long messageNumber, EntryVisitor visitor) {
        Lane lane = queue.laneOf(messageNumber);
        if (lane == null) {
            return;
        }
        EntryChunk chunk = lane.foundChunk();
        int index = lane.foundIndex();
        if (chunk.state(index) == EntryState.DELAYED) {
            // The message was delayed before the branch consumed it.
            queue.delayedCount--;
            queue.makeReady(chunk, index);
        }
        if (chunk.state(index) == EntryState.READY) {
            queue.lock(chunk, index);
            visitor.onEntry(chunk, index);
        }
    }
}
