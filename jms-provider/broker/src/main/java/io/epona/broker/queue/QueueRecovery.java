package io.epona.broker.queue;

/** Rebuilds one queue from journal records, which may be replayed out of message order and more than once. */
public final class QueueRecovery {
    private final MessageQueue queue;
    /** Whether any restored message belongs to a group. */
    private boolean isGrouped;

    private long recoveredCount;

    QueueRecovery(MessageQueue queue) {
        this.queue = queue;
    }

    /** The number of messages in the queue when recovery finished. */
    long recoveredCount() {
        return recoveredCount;
    }

    /** Sets the group of a message that has been restored. */
    public void restoreGroup(long messageNumber, int priority, long group) {
        isGrouped = true;
        queue.visit(messageNumber, priority, (chunk, index) -> chunk.setGroup(index, group));
    }

    /**
     * Adds a message with any number, or overwrites its entry. {@link #finishRecovery} must follow before the queue is
     * used for anything but recovery.
     */
    public void restore(
            long messageNumber, long position, int length, int priority, long expirationMs, long dueMs, int traits) {
        if (queue.lane(priority).restore(messageNumber, position, length, expirationMs, dueMs, traits)) {
            queue.messageCount++;
            queue.byteCount += length;
        }
    }

    /** Restores the delivery count and, unless 0, the redelivery time of a requeued message, if it is present. */
    public void restoreRequeued(long messageNumber, int deliveryCount, long dueMs) {
        QueuePriorityLane lane = queue.laneOf(messageNumber);
        if (lane != null) {
            lane.foundChunk().restoreRequeued(lane.foundIndex(), deliveryCount, dueMs);
        }
    }

    /** Removes the message with this number, if it is present. */
    public void removeNumber(long messageNumber) {
        QueuePriorityLane lane = queue.laneOf(messageNumber);
        if (lane != null) {
            queue.removeEntry(lane.foundChunk(), lane.foundIndex());
        }
    }

    /** Takes over the entries that were recovered for this queue before its name was known. */
    public void adopt(MessageQueue nameless) {
        System.arraycopy(nameless.lanes, 0, queue.lanes, 0, MessageQueue.PRIORITIES);
        for (QueuePriorityLane lane : queue.lanes) {
            if (lane != null) {
                lane.moveTo(queue, queue.deadlines);
            }
        }
        queue.messageCount = nameless.messageCount;
        queue.byteCount = nameless.byteCount;
        isGrouped = nameless.recovery().isGrouped;
        nameless.awaitedHolders().all().forEach(queue.awaitedHolders()::add);
    }

    /** Ends recovery: makes due messages ready, counts the delayed ones, and rebuilds the group table. */
    public void finishRecovery(long nowMs) {
        queue.shrinkIfIdle();
        recoveredCount = queue.messageCount;
        queue.delayedCount = 0;
        for (QueuePriorityLane lane : queue.lanes) {
            if (lane != null) {
                queue.delayedCount += lane.rewind(nowMs);
            }
        }
        if (isGrouped && queue.messageCount > 0) {
            queue.forEach(MessageGroupAssignments.enable(queue.lanes, queue.dispatcher(), queue::wake)::restore);
        }
    }
}
