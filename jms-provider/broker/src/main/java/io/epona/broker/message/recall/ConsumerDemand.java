package io.epona.broker.message.recall;

import io.epona.protocol.wire.Demand;

/**
 * Tracks whether a consumer's application wants a message, and rations its deliveries. Credit does not show that,
 * because a client grants it ahead of time. A recallable client reports its demand once each time that it is asked. Any
 * other is taken to want a message when it has none in flight.
 *
 * <p>A <em>ration</em> limits how much of a backlog a consumer prefetches, like the congestion window in TCP's slow
 * start. It grows each time that the application runs out of messages, and ends when it is large or the backlog is
 * gone. Among competitors, each acknowledgement also makes room for a delivery. A worker thus has enough messages to
 * bridge a round trip, and the rest stay in the queue, where any worker can get them without a recall.
 */
public final class ConsumerDemand {
    private static final int UNRATIONED = Integer.MAX_VALUE;
    private static final int MAX_RATION = 256;
    private static final int MIN_GROWTH = 2;
    private static final int MAX_GROWTH = 4;

    /** Acknowledgements raise the ration to this fraction of the consumer's share, and so end it on a long backlog. */
    private static final int RATIONS_PER_SHARE = 16;

    private final TrackedConsumer consumer;
    private State state = State.NOT_RECALLABLE;

    /** The last delivery before the latest report. */
    private long demandedAfterId;

    private int ration = UNRATIONED;

    /** The ration's first delivery. A report from before its arrival says nothing about the ration. */
    private long rationFromId;

    /** The rest of the ration; negative if the consumer has more than that. */
    private int allowance = UNRATIONED;

    /** Whether only the next demand may raise the allowance. */
    private boolean isFixed;

    /** The client's report since the last delivery. */
    private enum State {
        NOT_RECALLABLE,
        UNKNOWN,
        ASKED,
        EMPTY,
        WAITING,
        POLLING;

        static State of(Demand demand) {
            return switch (demand) {
                case EMPTY -> EMPTY;
                case POLLING -> POLLING;
                default -> WAITING;
            };
        }

        boolean isDemand() {
            return this == EMPTY || this == WAITING || this == POLLING;
        }
    }

    public ConsumerDemand(TrackedConsumer consumer) {
        this.consumer = consumer;
    }

    /** Called whenever the consumer is opened on a socket. One that resumes keeps its ration. */
    public void onOpened(boolean isRecallable) {
        state = isRecallable ? State.UNKNOWN : State.NOT_RECALLABLE;
        demandedAfterId = 0;
        rationFromId = consumer.lastDeliveryId() + 1;
        allowance = ration;
        isFixed = false;
    }

    /** Whether the client reports its demand, and returns prefetched messages on request. */
    public boolean isRecallable() {
        return state != State.NOT_RECALLABLE;
    }

    /** Whether the application has received all deliveries, and has asked for another. */
    public boolean hasDemand() {
        return isRecallable() ? state.isDemand() : consumer.inFlightCount() == 0;
    }

    /** Whether the application is known to have asked for another message since it received this delivery. */
    public boolean hasDemandedAfter(long deliveryId) {
        return deliveryId <= demandedAfterId;
    }

    /** Whether the application also has nothing else to do. */
    public boolean isWaiting() {
        return hasDemand() && state != State.EMPTY;
    }

    public boolean isPolling() {
        return state == State.POLLING;
    }

    public void onPollEnded() {
        state = isPolling() ? State.UNKNOWN : state;
    }

    /** Asks the client to report its next demand, unless it has been asked. */
    public void ask() {
        if (state == State.UNKNOWN) {
            state = State.ASKED;
            consumer.sendRecall(0);
        }
    }

    /** @param nextDeliveryId the first delivery that the client had not received when it reported */
    public void onReport(Demand demand, long nextDeliveryId) {
        if (!isRecallable()) {
            return;
        }
        boolean isCurrent = nextDeliveryId > consumer.lastDeliveryId();
        if (isCurrent) {
            state = State.of(demand);
            demandedAfterId = consumer.lastDeliveryId();
            isFixed = false;
        } else if (state == State.ASKED) {
            state = State.UNKNOWN;
        }
        int usedCount = isCurrent ? 0 : usedCount();
        if (nextDeliveryId > rationFromId) {
            // Even if deliveries were in transit, the ration has not lasted for a round trip.
            rationFromId = consumer.lastDeliveryId() + 1;
            setRation(nextRation(), usedCount);
        } else {
            setRation(ration, usedCount);
        }
    }

    /** Stands in for the report of a client that is not recallable. */
    public void assumeDemand() {
        isFixed = false;
        setRation(nextRation(), 0);
    }

    private int nextRation() {
        long share = consumer.readyShare();
        return ration == UNRATIONED || share == 0
                ? UNRATIONED
                : (int) Math.max(MIN_GROWTH * ration, Math.min(MAX_GROWTH * ration, share));
    }

    public void onDelivered(int count) {
        if (state.isDemand()) {
            state = State.UNKNOWN;
        }
        if (isRationed()) {
            setAllowance(allowance - count);
        }
    }

    /** Called if the consumer has competitors. One that is still at its first message may be about to close. */
    public void onSettled(int count) {
        if (ration != UNRATIONED && ration > 1) {
            long grown = Math.min(ration + count, consumer.readyShare() / RATIONS_PER_SHARE);
            setRation((int) Math.max(ration, grown), Math.max(0, usedCount() - count));
        }
    }

    /** How many more messages the consumer may receive for now. */
    public int allowance() {
        return Math.max(0, allowance);
    }

    public boolean isRationed() {
        return allowance != UNRATIONED;
    }

    /** Allows only so many deliveries until the next demand, whatever the ration is. */
    public void allow(int messages) {
        isFixed = true;
        setAllowance(messages);
    }

    /** Begins a slow start. The consumer must have nothing prefetched. */
    public void beginRation(int messages) {
        rationFromId = consumer.lastDeliveryId() + 1;
        setRation(messages, 0);
    }

    /** Lowers the ration to this size. The deliveries that may still be prefetched count against it. */
    public void limitRation(long messages) {
        if (messages < ration) {
            setRation((int) messages, hasDemand() ? 0 : Math.max(1, consumer.inFlightCount()));
        }
    }

    /** @param usedCount how many messages of the ration the consumer already has */
    private void setRation(int messages, int usedCount) {
        ration = messages > MAX_RATION ? UNRATIONED : messages;
        int left = ration == UNRATIONED ? UNRATIONED : ration - usedCount;
        setAllowance(isFixed ? allowance : left);
        consumer.enqueue();
    }

    public void endRation() {
        if (ration != UNRATIONED) {
            setRation(UNRATIONED, 0);
        }
    }

    private int usedCount() {
        return ration - allowance;
    }

    private void setAllowance(int messages) {
        allowance = messages;
        if (messages <= 0) {
            ask();
        }
    }
}
