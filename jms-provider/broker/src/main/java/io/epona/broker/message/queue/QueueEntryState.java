package io.epona.broker.message.queue;

import io.epona.broker.message.collections.DeadlineHeap;

/** The delivery state of one message in one queue. */
enum QueueEntryState {
    /** Waiting for a consumer. */
    READY,
    /** Delivered and not yet acknowledged. */
    LOCKED,
    /** Removed. */
    GONE,
    /** Waiting for its delivery or redelivery time. */
    DELAYED;

    private static final QueueEntryState[] STATES = values();

    static QueueEntryState of(int ordinal) {
        return STATES[ordinal];
    }

    /** When an entry in this state becomes due or expires, or {@link DeadlineHeap#NEVER}. */
    long deadlineMs(long expirationMs, long dueMs) {
        long endMs = expirationMs == 0 ? DeadlineHeap.NEVER : expirationMs;
        return switch (this) {
            case READY -> endMs;
            case DELAYED -> Math.min(endMs, dueMs);
            case LOCKED, GONE -> DeadlineHeap.NEVER;
        };
    }

    boolean permits(QueueEntryState next) {
        return switch (this) {
            case READY -> next == LOCKED || next == GONE || next == DELAYED;
            case LOCKED -> next == READY || next == GONE || next == DELAYED;
            case DELAYED -> next == READY || next == GONE;
            case GONE -> false;
        };
    }
}
