package io.epona.broker.message.queue;

import java.util.function.LongUnaryOperator;

/**
 * One dispatch turn of a queue: its limits, and the reasons why it could not deliver more. One instance is reused for
 * all queues.
 */
public final class QueueDispatchTurn {
    /** The most messages that are read ahead beyond a consumer's room, when it has missed one. */
    private static final int MISS_READ_AHEAD = 32;

    /** The same when it enters a chunk. That covers the next chunk too. */
    private static final int CHUNK_READ_AHEAD = 2 * QueueEntryChunk.CAPACITY;

    private static final RunVerifier TRUSTING = new RunVerifier() {
        @Override
        public boolean verifyFirst(QueueEntryChunk chunk, int index) {
            return true;
        }

        @Override
        public boolean verifyNext(QueueEntryChunk chunk, int index) {
            return true;
        }
    };

    private final QueueScanBudget budget = new QueueScanBudget();
    private final RunVerifier verifier;
    private final DurabilityVisibilityGate visibility;
    private long nowMs;
    private int limit;
    /** How many more deliveries the rate allows. Unlike {@link #limit}, it does not count expired messages. */
    private long allowance;

    private boolean isRateLimited;
    /** Why a message that a consumer could take was not admitted, or null. */
    private DispatchStopReason blockedBy;
    /** How long the horizon allows the run to be that was admitted last. */
    private long runLimit;

    private QueueEntryVisitor onExpired;
    private QueueEntryFilter spared;
    private boolean isHidden;
    private boolean isUnfinished;
    private boolean isExhausted;
    private boolean isAwaitingRead;
    private long number;

    /** Creates a turn that does not verify messages. */
    public QueueDispatchTurn() {
        this(TRUSTING, LongUnaryOperator.identity());
    }

    /** @param originOf maps the position of a relocated record to that of its original */
    public QueueDispatchTurn(RunVerifier verifier, LongUnaryOperator originOf) {
        this.visibility = new DurabilityVisibilityGate(originOf);
        this.verifier = verifier;
    }

    /**
     * Begins a turn.
     *
     * @param newDurablePosition messages at or after this journal position are not yet visible
     * @param newNowMs messages that have expired by this time go to {@code newOnExpired}, which must remove or delay
     *     them
     * @param newLimit the maximum number of messages
     * @param sharers how many queues are dispatched in this duty cycle and share the scan budget
     * @return this
     */
    public QueueDispatchTurn begin(
            long newDurablePosition, long newNowMs, int newLimit, int sharers, QueueEntryVisitor newOnExpired) {
        visibility.hideFromPosition(newDurablePosition);
        nowMs = newNowMs;
        limit = newLimit;
        allowance = Long.MAX_VALUE;
        isRateLimited = false;
        blockedBy = null;
        if (onExpired != newOnExpired) {
            // Skipping a redundant store avoids the GC write barrier.
            onExpired = newOnExpired;
        }
        isHidden = false;
        isUnfinished = false;
        isExhausted = false;
        isAwaitingRead = false;
        number++;
        budget.refill(sharers);
        return this;
    }

    /** Limits the deliveries of the turn that has just begun to those that the queue's rate allows. */
    public void allow(long deliveries) {
        allowance = deliveries;
        isRateLimited = deliveries != Long.MAX_VALUE;
    }

    /** Exempts the messages that a filter accepts from expiry, in all further turns; null for none. */
    public void spare(QueueEntryFilter filter) {
        spared = filter;
    }

    boolean isRateLimited() {
        return isRateLimited;
    }

    /**
     * Called for a message that a consumer could take. Ends the turn unless the rate and the horizon allow it,
     * and it is in memory.
     *
     * @param horizon null if the queue has none
     * @param room how many messages the consumer could take
     * @param takenCount how many it has taken so far
     */
    boolean admitsDelivery(DeliveryHorizon horizon, QueueEntryChunk chunk, int index, int room, long takenCount) {
        runLimit = horizon == null ? Long.MAX_VALUE : horizon.admit(chunk, index, durablePosition());
        if (allowance <= 0 || runLimit == 0) {
            blockedBy = allowance <= 0 ? DispatchStopReason.THROTTLED : DispatchStopReason.AT_HORIZON;
            limit = 0;
        } else if (!verifier.fetch(chunk, index, aheadCount(index, room, takenCount))) {
            awaitRead();
        }
        return blockedBy == null;
    }

    /** The further messages that a consumer has room for, and at most as many again as it has taken so far. */
    private int aheadCount(int index, int room, long takenCount) {
        long extra = Math.min(takenCount, index == 0 ? CHUNK_READ_AHEAD : MISS_READ_AHEAD);
        return (int) (Math.max(0, Math.min(allowance, room) - 1) + extra);
    }

    /** Ends the turn for all consumers, until the read has ended that the last fetch has missed. */
    void awaitRead() {
        blockedBy = DispatchStopReason.AWAITING_READ;
        limit = 0;
    }

    /** Ends one consumer's scan. If that awaits a read, the other consumers still go on. */
    void endScan() {
        isAwaitingRead |= budget.endScan();
        if (isAwaitingRead && isRateLimited) {
            // The others would take the tokens of this consumer.
            awaitRead();
        }
    }

    /** Distinguishes this turn from earlier ones. */
    long number() {
        return number;
    }

    DispatchStopReason blockedBy() {
        return blockedBy;
    }

    long durablePosition() {
        return visibility.durablePosition();
    }

    DurabilityVisibilityGate visibility() {
        return visibility;
    }

    long nowMs() {
        return nowMs;
    }

    /** Also hides the messages from this number on. */
    void withhold(long newFirstWithheld) {
        visibility.hideFromNumber(newFirstWithheld);
    }

    /** Whether a message is invisible because it, or the record that enqueued it, is not durable yet. */
    boolean hides(QueueEntryChunk chunk, int index) {
        return visibility.hides(chunk.position(index), chunk.number(index));
    }

    QueueScanBudget budget() {
        return budget;
    }

    boolean isOver() {
        return limit <= 0;
    }

    /** How long the run may be that was admitted last. */
    int left() {
        return (int) Math.min(limit, Math.min(allowance, runLimit));
    }

    /** Counts deliveries against the limit and the rate. */
    void onDelivered(int count) {
        use(count);
        allowance -= count;
    }

    /** Counts messages against the limit. */
    void use(int count) {
        limit -= count;
    }

    /** Expires the message if its time has passed, and returns whether it did. */
    boolean dropIfExpired(QueueEntryChunk chunk, int index) {
        if (!chunk.isExpired(index, nowMs) || spared != null && spared.matches(chunk, index)) {
            return false;
        }
        onExpired.onEntry(chunk, index);
        use(1);
        return true;
    }

    RunVerifier verifier() {
        return verifier;
    }

    /** The highest lane that has found a ready message, or null. Ends the turn if a lane has to wait for a page. */
    QueuePriorityLane laneWithReady(QueuePriorityLane[] lanes) {
        for (int priority = lanes.length - 1; priority >= 0; priority--) {
            QueuePriorityLane lane = lanes[priority];
            if (lane != null && lane.findReady(visibility)) {
                return lane;
            } else if (lane != null && lane.isAwaitingPage()) {
                awaitRead();
                break;
            } else if (lane != null && lane.isHidden()) {
                noteHidden();
            }
        }
        return null;
    }

    /** Records that a message is not durable yet. */
    void noteHidden() {
        isHidden = true;
    }

    /** Records that no deliverable message is left. */
    void noteExhausted() {
        isExhausted = true;
    }

    boolean isExhausted() {
        return isExhausted;
    }

    /** Records that a scan stopped early. */
    void noteUnfinished() {
        isUnfinished |= !budget.isAwaitingRead();
    }

    /** The result of the turn once no consumer accepts more. */
    DispatchStopReason result() {
        if (isUnfinished) {
            return DispatchStopReason.LIMIT;
        } else if (isAwaitingRead) {
            return DispatchStopReason.AWAITING_READ;
        }
        return isHidden ? DispatchStopReason.NOT_DURABLE : DispatchStopReason.DONE;
    }
}
