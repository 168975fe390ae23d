package io.epona.broker.queue;

/** Handles the deadlines of delayed and expiring queue entries, and reschedules such entries. */
public final class QueueEntryDeadlines {
    private QueueEntryDeadlines() {}

    /**
     * Processes a chunk from {@link QueueChunkDeadlineHeap#pollDue}: makes due messages ready, and schedules the chunk's next
     * deadline.
     *
     * @param onExpired receives the expired messages, and must remove or delay them
     */
    public static void onDeadline(MessageQueue queue, QueueEntryChunk chunk, long nowMs, QueueEntryVisitor onExpired) {
        for (int i = 0; i < chunk.size(); i++) {
            if (chunk.deadlineMs(i) > nowMs) {
                continue;
            }
            // A message that expires before it is due keeps its due time, also in the expiry queue.
            if (chunk.state(i) == QueueEntryState.DELAYED && chunk.dueMs(i) <= nowMs) {
                queue.delayedCount--;
                queue.makeReady(chunk, i);
            }
            if (chunk.isExpired(i, nowMs)) {
                onExpired.onEntry(chunk, i);
            }
        }
        queue.deadlines.remove(chunk);
        if (chunk.liveCount() > 0) {
            chunk.lane().scheduleDeadline(chunk);
        }
    }

    /**
     * Whether the queue may have a message that was due by this time and is not ready yet. Due messages are released in
     * batches, at the end of duty cycles.
     */
    public static boolean isReleasePending(MessageQueue queue, long dueMs) {
        return queue.delayedCount > 0 && queue.deadlines.nextMs() <= dueMs;
    }

    /** Reschedules a chunk from {@link QueueChunkDeadlineHeap#pollDue} without processing it. */
    public static void postpone(MessageQueue queue, QueueEntryChunk chunk, long deadlineMs) {
        queue.deadlines.schedule(chunk, deadlineMs);
    }

    /**
     * Changes the due time of a delayed message, or makes it ready. The caller must then have the queue dispatched.
     *
     * @param dueMs the new due time, or 0 to make the message ready
     */
    public static void moveTo(MessageQueue queue, QueueEntryChunk chunk, int index, long dueMs) {
        queue.delayedCount--;
        chunk.lane().requeue(chunk, index);
        queue.dispatcher().onReturned(chunk, index);
        if (dueMs != 0) {
            queue.delay(chunk, index, dueMs);
        }
    }

    /** Keeps an expired message undelivered until a later time, at which it expires again. */
    public static void keepExpired(MessageQueue queue, QueueEntryChunk chunk, int index, long againMs) {
        long dueMs = chunk.dueMs(index);
        if (dueMs != 0) {
            moveTo(queue, chunk, index, 0);
        }
        chunk.expireLater(index, againMs);
        queue.delay(chunk, index, Math.max(dueMs, againMs));
    }
}
