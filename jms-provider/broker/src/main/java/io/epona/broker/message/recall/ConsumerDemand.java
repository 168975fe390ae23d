package io.epona.broker.message.recall;

import io.epona.protocol.wire.Demand;

/**
 * Tracks whether a consumer's application wants a message, and rations its deliveries. Credit does not show that,
 * because a client grants it ahead of time. A recallable client reports its demand once each time that it is asked. Any
 * other is taken to want a message when it has none in flight.
 *
 * <p>A <em>ration</em> is the number of messages that a consumer may receive before its next demand. After a recall, it
 * keeps the first consumer with credit from prefetching all returned messages. It begins at one message, and doubles up
 * to a fair share.
 */
public final class ConsumerDemand {
    private static final int UNRATIONED = Integer.MAX_VALUE;

    /** Each ration costs a round trip, so rationing ends after this many, or at this size. */
    private static final int MAX_ROUNDS = 32;

    private static final int MAX_RATION = 256;

    private final TrackedConsumer consumer;
    private final SlowStart slowStart;
    private boolean isRecallable;
    private boolean isAsked;

    /** The client's report since the last delivery. */
    private Demand reported = Demand.NONE;
    /** The last delivery before the latest report. */
    private long demandedAfterId;

    private int allowance = UNRATIONED;
    private int ration;
    private int roundsLeft;

    public ConsumerDemand(TrackedConsumer consumer) {
        this.consumer = consumer;
        this.slowStart = new SlowStart(consumer);
    }

    public SlowStart slowStart() {
        return slowStart;
    }

    /** Called whenever the consumer is opened on a socket. */
    public void onOpened(boolean isNowRecallable) {
        isRecallable = isNowRecallable;
        demandedAfterId = 0;
        isAsked = false;
        reported = Demand.NONE;
        allowance = UNRATIONED;
        roundsLeft = 0;
        slowStart.end();
    }

    /** Whether the client reports its demand, and returns prefetched messages on request. */
    public boolean isRecallable() {
        return isRecallable;
    }

    /** Whether the application has received all deliveries, and has asked for another. */
    public boolean hasDemand() {
        return isRecallable ? reported != Demand.NONE : consumer.inFlightCount() == 0;
    }

    /** Whether the application is known to have asked for another message since it received this delivery. */
    public boolean hasDemandedAfter(long deliveryId) {
        return deliveryId <= demandedAfterId;
    }

    /** Whether the application also has nothing else to do. */
    public boolean isWaiting() {
        return hasDemand() && reported != Demand.EMPTY;
    }

    public boolean isPolling() {
        return reported == Demand.POLLING;
    }

    public void onPollEnded() {
        reported = isPolling() ? Demand.NONE : reported;
    }

    /** Asks the client to report its next demand, unless it has been asked. */
    public void ask() {
        if (isRecallable && !isAsked && reported == Demand.NONE) {
            isAsked = true;
            consumer.sendRecall(0);
        }
    }

    /** @param nextDeliveryId the first delivery that the client had not received when it reported */
    public void onReport(Demand demand, long nextDeliveryId) {
        isAsked = false;
        if (nextDeliveryId > consumer.lastDeliveryId()) {
            reported = demand;
            demandedAfterId = consumer.lastDeliveryId();
            slowStart.onDemand();
            renewRation();
        } else if (allowance() == 0) {
            ask();
        }
    }

    public void onDelivered(int count) {
        if (reported != Demand.NONE) {
            reported = Demand.NONE;
        }
        if (allowance != UNRATIONED) {
            allowance -= count;
        }
        slowStart.onDelivered(count);
        if (allowance() == 0) {
            ask();
        }
    }

    /** How many more messages the consumer may receive before its next demand. */
    public int allowance() {
        return Math.min(allowance, slowStart.allowance());
    }

    public boolean isRationed() {
        return allowance != UNRATIONED || slowStart.isActive();
    }

    /** Allows only so many deliveries until the next demand. */
    public void allow(int messages) {
        allowance = messages;
        if (messages == 0) {
            ask();
        }
    }

    /** @param first the first ration: 1, or 0 if the application is busy */
    public void beginRationing(int first) {
        ration = first;
        roundsLeft = MAX_ROUNDS;
        allow(first);
    }

    /** A recallable consumer that has used up its ration still waits for its next demand. */
    public void endRationing() {
        roundsLeft = 0;
        if (allowance > 0 || !isRecallable) {
            allowance = UNRATIONED;
            consumer.enqueue();
        }
    }

    /** Grants the next ration, if the last one is used up. */
    public void renewRation() {
        if (allowance == 0) {
            long halfShare = consumer.readyShare() / 2;
            ration = (int) Math.max(1, Math.min(2L * ration, halfShare));
            roundsLeft = ration > MAX_RATION ? 0 : Math.max(0, roundsLeft - 1);
            allowance = roundsLeft == 0 ? UNRATIONED : ration;
            consumer.enqueue();
        }
    }
}
