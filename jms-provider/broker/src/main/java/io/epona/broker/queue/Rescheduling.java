package io.epona.broker.queue;

/** Moves messages in time that wait for theirs. */
public final class Rescheduling {
    private Rescheduling() {}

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
