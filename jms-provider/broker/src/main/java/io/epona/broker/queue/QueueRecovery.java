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

    /** Recovery: a message, which is there, belongs to a group. */
    public void restoreGroup(long messageNumber, int priority, long group) {
        isGrouped = true;
        queue.show(messageNumber, priority, (chunk, index) -> chunk.setGroup(index, group));
    }

    /**
     * Recovery: adds a message, whatever its number, or says anew what is known of it. {@link #finishRecovery} follows
     * before anything else than recovery is done.
     */
    public void restore(
            long messageNumber, long position, int length, int priority, long expirationMs, long dueMs, int traits) {
        if (queue.lane(priority).restore(messageNumber, position, length, expirationMs, dueMs, traits)) {
            queue.messageCount++;
            queue.byteCount += length;
        }
    }

    /** Recovery: a message, if it is there, came back after so many deliveries and, unless 0, is due at a time. */
    public void restoreReturn(long messageNumber, int deliveryCount, long dueMs) {
        Lane lane = queue.laneOf(messageNumber);
        if (lane != null) {
            lane.foundChunk().restoreReturn(lane.foundIndex(), deliveryCount, dueMs);
        }
    }

    /** Removes the message with this number, if it is there; used in recovery. */
    public void removeNumber(long messageNumber) {
        Lane lane = queue.laneOf(messageNumber);
        if (lane != null) {
            queue.takeOut(lane.foundChunk(), lane.foundIndex());
        }
    }

    /** Recovery: takes over what was recovered for this queue before it was known by name. */
    public void adopt(MessageQueue nameless) {
        System.arraycopy(nameless.lanes, 0, queue.lanes, 0, MessageQueue.PRIORITIES);
        for (Lane lane : queue.lanes) {
            if (lane != null) {
                lane.moveTo(queue, queue.deadlines);
            }
        }
        queue.messageCount = nameless.messageCount;
        queue.byteCount = nameless.byteCount;
        isGrouped = nameless.recovery().isGrouped;
        nameless.awaitedHolders().all().forEach(queue.awaitedHolders()::add);
    }

    /** Recovery: all messages are there; those that were delayed until now or before are ready, others are counted. */
    public void finishRecovery(long nowMs) {
        queue.shrinkIfIdle();
        recoveredCount = queue.messageCount;
        queue.delayedCount = 0;
        for (Lane lane : queue.lanes) {
            if (lane != null) {
                queue.delayedCount += lane.rewind(nowMs);
            }
        }
        if (isGrouped && queue.messageCount > 0) {
            queue.forEach(Groups.begin(queue.lanes, queue.line(), queue::wake)::restore);
        }
    }
}
