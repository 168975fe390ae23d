package io.epona.broker.destination.delivery;

import io.epona.broker.message.DeliveryHistory;

/**
 * The reasons why a message in flight returns to its queue, and the table of their effects. Only the application's own
 * failure counts towards {@code maxDeliveries}. The manual's page on redelivery has the same table.
 */
public enum RedeliveryCause {
    /** The application has not received the message. */
    UNSEEN(false, Count.NO, Delay.NO),
    /** An AMQP client has released it, which Qpid JMS also does when a listener throws. */
    RELEASED(false, Count.NO, Delay.IF_REPEATED),
    /** The application may have received it, but has not failed at it. */
    INTERRUPTED(true, Count.NO, Delay.NO),
    /** Backpressure or an outage has kept the application from finishing it. */
    BLOCKED(true, Count.NO, Delay.BACKOFF),
    /** It has timed out at a client that probably still hangs at an earlier message. */
    STRANDED(true, Count.NO, Delay.LONG_BACKOFF),
    /** Its consumer has ended or hangs, either because of it or because of another message. */
    SUSPECTED(true, Count.WITH_ALLOWANCE, Delay.AT_LIMIT),
    /** The application has failed at it. */
    FAILED(true, Count.YES, Delay.CONFIGURED),
    /** The application has rejected it. */
    REJECTED(true, Count.AS_LAST, Delay.CONFIGURED);

    enum Count {
        NO,
        /** It counts, but the limit is higher by {@link #ALLOWANCE}. */
        WITH_ALLOWANCE,
        YES,
        /** The message is dead-lettered whatever its count. */
        AS_LAST
    }

    /** {@link RedeliveryDelays} computes them. */
    enum Delay {
        NO,
        IF_REPEATED,
        BACKOFF,
        LONG_BACKOFF,
        AT_LIMIT,
        CONFIGURED
    }

    static final int ALLOWANCE = 5;

    private final boolean isFlagged;
    private final Count count;
    private final Delay delay;

    RedeliveryCause(boolean isFlagged, Count count, Delay delay) {
        this.isFlagged = isFlagged;
        this.count = count;
        this.delay = delay;
    }

    /** The cause for the messages that a rolled-back transaction has received. */
    public static RedeliveryCause ofRollback(boolean isUncounted) {
        return isUncounted ? BLOCKED : FAILED;
    }

    /** Whether the next delivery has {@code JMSRedelivered}. */
    public boolean isFlagged() {
        return isFlagged;
    }

    Count count() {
        return count;
    }

    Delay delay() {
        return delay;
    }

    /** Returns a message's {@link DeliveryHistory} after this redelivery. */
    int applyTo(int history) {
        if (count != Count.NO) {
            return DeliveryHistory.withFailure(history);
        }
        return isFlagged ? DeliveryHistory.withFlag(history) : history;
    }

    /** @param failures their number after this redelivery */
    boolean reachesLimit(int failures, int maxDeliveries) {
        return switch (count) {
            case NO -> false;
            case WITH_ALLOWANCE -> failures >= Math.min(maxDeliveries + ALLOWANCE, DeliveryHistory.MAX_COUNT);
            case YES -> failures >= maxDeliveries;
            case AS_LAST -> true;
        };
    }
}
