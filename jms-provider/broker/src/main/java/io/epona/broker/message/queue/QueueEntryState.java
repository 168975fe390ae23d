package io.epona.broker.message.queue;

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

    boolean permits(QueueEntryState next) {
        return switch (this) {
            case READY -> next == LOCKED || next == GONE || next == DELAYED;
            case LOCKED -> next == READY || next == GONE || next == DELAYED;
            case DELAYED -> next == READY || next == GONE;
            case GONE -> false;
        };
    }
}
