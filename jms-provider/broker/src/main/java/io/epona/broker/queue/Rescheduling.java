package io.epona.broker.queue;

/** Moves messages in time that wait for theirs. */
public final class Rescheduling {
    private Rescheduling() {}

    /**
     * A run of messages that came from {@link Deadlines#pollDue}: those that are due are ready from now on, and it waits
     * for the next time of the others.
     *
     * @param onExpired is given those that have expired, and must remove or delay them
     */
    public static void onDeadline(MessageQueue queue, EntryChunk chunk, long nowMs, EntryVisitor onExpired) {
        for (int i = 0; i < chunk.size(); i++) {
            if (chunk.deadlineMs(i) > nowMs) {
                continue;
            }
            // One that expires before it is due keeps its due time, also in the expiry queue.
            if (chunk.state(i) == EntryState.DELAYED && chunk.dueMs(i) <= nowMs) {
                queue.delayedCount--;
                queue.makeReady(chunk, i);
            }
            if (chunk.isExpired(i, nowMs)) {
                onExpired.onEntry(chunk, i);
            }
        }
        queue.deadlines.remove(chunk);
        if (chunk.liveCount() > 0) {
            chunk.lane().requireDeadline(chunk);
        }
    }

    /** Has a run of messages that came from {@link Deadlines#pollDue} wait for another time instead. */
    public static void postpone(MessageQueue queue, EntryChunk chunk, long deadlineMs) {
        queue.deadlines.require(chunk, deadlineMs);
    }

    /**
     * Lets a message that is delayed wait until another time, or makes it ready; then the queue has to be dispatched.
     *
     * @param dueMs 0 for no longer
     */
    public static void moveTo(MessageQueue queue, EntryChunk chunk, int index, long dueMs) {
        queue.delayedCount--;
        chunk.lane().putBack(chunk, index);
        queue.line().onReturned(chunk, index);
        if (dueMs != 0) {
            queue.delay(chunk, index, dueMs);
        }
    }

    /** Keeps a message that has expired, without handing it out, until a time at which it counts as expired again. */
    public static void keepExpired(MessageQueue queue, EntryChunk chunk, int index, long againMs) {
        long dueMs = chunk.dueMs(index);
        if (dueMs != 0) {
            moveTo(queue, chunk, index, 0);
        }
        chunk.expireLater(index, againMs);
        queue.delay(chunk, index, Math.max(dueMs, againMs));
    }
}
