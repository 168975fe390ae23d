package io.epona.broker.message.queue;

import io.epona.broker.message.DeliveryHistory;

/**
 * Packs a queue entry's attributes into an int: the number of queues that share the message, whether it is spilled
 * (skipped on restart), and its delivery count.
 */
public final class QueueEntryAttributes {
    /** The share count saturates at this value. */
    static final int MAX_SHARES = 0x1FFF;

    private static final int SPILLED = 1 << 2;
    private static final int SHARES_SHIFT = 3;
    private static final int DELIVERY_COUNT_SHIFT = 16;
    private static final int STATE_MASK = 3;
    /** Approximate size of a record without its message and its list of queues. */
    private static final int RECORD_OVERHEAD = 64;

    /** Size of each queue in that list after compaction has copied the record, rounded up. */
    private static final int QUEUE_OVERHEAD = 16;

    private QueueEntryAttributes() {}

    /**
     * Packs the attributes.
     *
     * @param shares the number of queues that have the message, at least 1
     * @param isSpilled whether the message is in the journal although it does not survive a restart
     * @param deliveryCount how often the message was delivered and requeued
     */
    public static int of(int shares, boolean isSpilled, int deliveryCount) {
        return Math.min(shares, MAX_SHARES) << SHARES_SHIFT
                | (isSpilled ? SPILLED : 0)
                | Math.min(deliveryCount, DeliveryHistory.MAX_COUNT) << DELIVERY_COUNT_SHIFT;
    }

    /** How many queues share the message. */
    public static int shares(int traits) {
        return traits >>> SHARES_SHIFT & MAX_SHARES;
    }

    /** Whether a restart skips the message. */
    public static boolean isSpilled(int traits) {
        return (traits & SPILLED) != 0;
    }

    /** How often the message was delivered and requeued. */
    public static int deliveryCount(int traits) {
        return traits >>> DELIVERY_COUNT_SHIFT;
    }

    /**
     * An entry's estimated share of the message's record. It decides when to compact, never what may be dropped.
     * Checkpoints store its sums, so it must not change.
     */
    public static int share(int messageLength, int traits) {
        return (messageLength + RECORD_OVERHEAD) / shares(traits) + QUEUE_OVERHEAD;
    }

    static int withDeliveryCount(int traits, int deliveryCount) {
        return of(shares(traits), isSpilled(traits), deliveryCount);
    }

    static int asSpilled(int traits) {
        return traits | SPILLED;
    }

    static int withoutState(int traits) {
        return traits & ~STATE_MASK;
    }

    /** The state is kept in the two lowest bits, which {@link #of} leaves free. */
    static QueueEntryState state(int traits) {
        return QueueEntryState.of(traits & STATE_MASK);
    }

    static int withState(int traits, QueueEntryState state) {
        return withoutState(traits) | state.ordinal();
    }
}
