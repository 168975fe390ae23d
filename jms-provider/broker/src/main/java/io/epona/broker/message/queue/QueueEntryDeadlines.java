package io.epona.broker.message.queue;

import io.epona.broker.message.collections.DeadlineHeap;

/** Handles the deadlines of delayed and expiring queue entries, and reschedules such entries. */
public final class QueueEntryDeadlines {
    /**
     * The due time of a requeued message that has reached its delivery limit, and waits for its turn to be
     * dead-lettered. It is journaled like any other due time.
     */
    public static final long DEAD_LETTER_DUE_MS = 1;

    /**
     * The due time that marks a rejected message which waits to be dead-lettered. The value 2 is taken: imports use it
     * for a due time in the past.
     */
    public static final long REJECTED_DUE_MS = 3;

    private QueueEntryDeadlines() {}

    /** Whether a due time stands for a message that waits for its turn to be dead-lettered. */
    public static boolean isDeadLetterDue(long dueMs) {
        return dueMs == DEAD_LETTER_DUE_MS || dueMs == REJECTED_DUE_MS;
    }

    /** Whether a message is waiting for redelivery and does not expire before then. */
    static boolean isAwaitingRedelivery(QueueEntryChunk chunk, int index) {
        return chunk.state(index) == QueueEntryState.DELAYED
                && chunk.deliveryCount(index) > 0
                && !chunk.isExpired(index, chunk.dueMs(index));
    }

    static boolean isAwaitingDeadLetter(QueueEntryChunk chunk, int index) {
        return isDeadLetterDue(chunk.dueMs(index)) && chunk.deliveryCount(index) > 0;
    }

    /** Ensures that a chunk is scheduled no later than the earliest deadline of its entries. */
    static void schedule(DeadlineHeap<QueueEntryChunk> deadlines, QueueEntryChunk chunk) {
        if (chunk.mayHaveDeadlines()) {
            long earliestMs = DeadlineHeap.NEVER;
            for (int i = 0; i < chunk.size(); i++) {
                earliestMs = Math.min(earliestMs, chunk.deadlineMs(i));
            }
            deadlines.schedule(chunk, earliestMs);
        }
    }

    /**
     * Processes a chunk from {@link DeadlineHeap#pollDue}: makes due messages ready, and schedules the chunk's next
     * deadline.
     *
     * @param onExpired receives the expired messages, and must remove or delay them unless the chunk is postponed
     * @param onDeadLetter receives the messages that awaited dead-lettering, even if they have expired meanwhile
     * @param onRejected receives those of them that a consumer has rejected, instead
     */
    public static void onDeadline(
            MessageQueue queue,
            QueueEntryChunk chunk,
            long nowMs,
            QueueEntryVisitor onExpired,
            QueueEntryVisitor onDeadLetter,
            QueueEntryVisitor onRejected) {
        for (int i = 0; i < chunk.size(); i++) {
            if (chunk.deadlineMs(i) > nowMs) {
                continue;
            }
            boolean isDeadLetter = isAwaitingDeadLetter(chunk, i);
            boolean isRejected = chunk.dueMs(i) == REJECTED_DUE_MS;
            // A message that expires before it is due keeps its due time, also in the expiry queue.
            if (chunk.state(i) == QueueEntryState.DELAYED && chunk.dueMs(i) <= nowMs) {
                queue.entries().onDelayEnded();
                queue.makeReady(chunk, i);
            }
            if (isDeadLetter) {
                (isRejected ? onRejected : onDeadLetter).onEntry(chunk, i);
            } else if (chunk.isExpired(i, nowMs)) {
                onExpired.onEntry(chunk, i);
            }
        }
        queue.deadlines.remove(chunk);
        if (chunk.liveCount() > 0) {
            schedule(queue.deadlines, chunk);
        }
    }

    /**
     * Whether the queue may have a message that was due by this time and is not ready yet. Due messages are released in
     * batches, at the end of duty cycles.
     */
    public static boolean isReleasePending(MessageQueue queue, long dueMs) {
        return queue.delayedCount() > 0 && queue.deadlines.nextMs() <= dueMs;
    }

    /** Reschedules a chunk from {@link DeadlineHeap#pollDue} without processing it. */
    public static void postpone(MessageQueue queue, QueueEntryChunk chunk, long deadlineMs) {
        queue.deadlines.schedule(chunk, deadlineMs);
    }

    /**
     * Changes the due time of a delayed message, or makes it ready. The caller must then have the queue dispatched.
     *
     * @param dueMs the new due time, or 0 to make the message ready
     */
    public static void moveTo(MessageQueue queue, QueueEntryChunk chunk, int index, long dueMs) {
        queue.entries().onDelayEnded();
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
        chunk.setExpiration(index, againMs);
        queue.delay(chunk, index, Math.max(dueMs, againMs));
    }
}
