package io.epona.broker.destination.delivery;

/** Counts by cause the messages that left one or more queues since the broker started, and the redeliveries. */
public final class DequeueCounters {
    private long redelivered;
    private long deadLettered;
    private long evicted;
    private long expired;
    private long taken;
    private long acknowledged;
    private long timedOut;

    void onRedelivered(int count) {
        redelivered += count;
    }

    void onTimedOut(int count) {
        timedOut += count;
    }

    /** Counts a dead-lettered message, even if it was dropped for lack of a dead-letter queue. */
    void onDeadLettered(DeadLetterMover.DeadLetterCause cause) {
        if (cause == DeadLetterMover.DeadLetterCause.EXPIRED) {
            expired++;
        } else if (cause == DeadLetterMover.DeadLetterCause.LIMIT) {
            evicted++;
        } else {
            deadLettered++;
        }
    }

    /** An administrator has removed or moved messages. */
    public void onTaken(long count) {
        taken += count;
    }

    /** Adds the counters of a deleted queue. */
    void add(DequeueCounters other, long removed) {
        redelivered += other.redelivered;
        deadLettered += other.deadLettered;
        evicted += other.evicted;
        expired += other.expired;
        taken += other.taken;
        timedOut += other.timedOut;
        acknowledged += other.acknowledged(removed);
    }

    public long redelivered() {
        return redelivered;
    }

    /** Deliveries that were revoked at the acknowledgement timeout. */
    public long timedOut() {
        return timedOut;
    }

    /** Messages that reached the delivery limit or were rejected. */
    public long deadLettered() {
        return deadLettered;
    }

    /** Messages evicted by a destination limit. */
    public long evicted() {
        return evicted;
    }

    public long expired() {
        return expired;
    }

    /**
     * The number of consumed messages.
     *
     * @param removed how many messages have left the existing queues, for any reason
     */
    public long acknowledged(long removed) {
        return acknowledged + removed - deadLettered - evicted - expired - taken;
    }
}
