package io.epona.broker.message.recall;

/**
 * The deliveries that may still be in a consumer's prefetch buffer. They are <em>stale</em> once they are
 * {@value #STALE_MS} ms old, or {@value #OVERTAKEN_STALE_MS} ms if a competitor has received a later message. The
 * consumer is <em>stalled</em> once its oldest delivery has stayed the same for {@value #STALL_MS} ms. Both are found
 * by sampling, so a delivery needs no timestamp.
 */
public final class PrefetchedDeliveries {
    public static final long STALE_MS = 10;

    /**
     * A recall then changes the order that the competitor sees, which a brief pause of a fast consumer does not
     * justify.
     */
    static final long OVERTAKEN_STALE_MS = 100;

    static final long STALL_MS = 2_000;

    /** A poll waits for at most this long for the response to a recall. */
    private static final long RESPONSE_MS = 200;

    private final TrackedConsumer consumer;
    private final Age young = new Age(STALE_MS);
    private final Age old = new Age(OVERTAKEN_STALE_MS);

    /** The deliveries up to this id have been returned, or the application has received them. */
    private long recalledTo;

    private long staleTo;
    private long latestNumber;
    private long deliveredMs;
    private long oldestId;
    private long oldestNumber;
    private long oldestSinceMs;

    /** How many messages had left the queue at {@link #oldestSinceMs}. */
    private long oldestSinceCount;

    private boolean hasAdvanced;
    private int unansweredCount;
    private long recalledMs;

    /** Up to this id, no delivery matches a selector of the consumers with this fingerprint. */
    private long unmatchedTo;

    private long unmatchedFingerprint;
    private boolean isScanComplete;

    /** Finds the latest delivery that has at least an age. */
    private final class Age {
        private final long ageMs;
        private long reachedTo;
        private long sampledTo;
        private long sampledMs;

        Age(long ageMs) {
            this.ageMs = ageMs;
        }

        void clear() {
            reachedTo = 0;
            sampledTo = 0;
        }

        /** Like all comparisons of times here, this allows for a clock that steps back. */
        void sample(long nowMs) {
            if (Math.abs(nowMs - sampledMs) >= ageMs) {
                reachedTo = Math.max(reachedTo, sampledTo);
                sampledTo = consumer.lastDeliveryId();
                sampledMs = nowMs;
            }
            if (Math.abs(nowMs - deliveredMs) >= ageMs) {
                reachedTo = consumer.lastDeliveryId();
            }
        }
    }

    public PrefetchedDeliveries(TrackedConsumer consumer) {
        this.consumer = consumer;
    }

    /** A resumed consumer uses ids again, and may not have received a recall. */
    public void onOpened() {
        recalledTo = 0;
        staleTo = 0;
        young.clear();
        old.clear();
        oldestId = 0;
        unmatchedTo = 0;
        unansweredCount = 0;
    }

    public void onDelivered(long messageNumber, long nowMs) {
        latestNumber = messageNumber;
        deliveredMs = nowMs;
    }

    public void onReturned() {
        latestNumber = oldestNumber;
    }

    /** The number of the latest message that the consumer has received and kept. */
    public long latestNumber() {
        return latestNumber;
    }

    /**
     * @param othersNumber the highest {@link #latestNumber} of its competitors
     * @param removedCount how many messages have left the queue so far
     */
    public void sample(long nowMs, long othersNumber, long removedCount) {
        young.sample(nowMs);
        old.sample(nowMs);
        long oldest = consumer.inFlightCount() == 0 ? 0 : consumer.firstInFlight(Long.MIN_VALUE);
        hasAdvanced = oldestId != 0 && oldest > oldestId;
        if (oldest != oldestId || oldest == 0) {
            oldestId = oldest;
            oldestNumber = oldest == 0 ? 0 : consumer.oldestMessageNumber();
            oldestSinceMs = nowMs;
            oldestSinceCount = removedCount;
        }
        staleTo = othersNumber > oldestNumber ? old.reachedTo : young.reachedTo;
    }

    /** Whether the consumer has settled its oldest delivery between the last two samples, and has more. */
    public boolean hasAdvanced() {
        return hasAdvanced;
    }

    public boolean isStalled(long nowMs) {
        return Math.abs(nowMs - oldestSinceMs) >= STALL_MS;
    }

    /** How many of these messages have left the queue while its oldest delivery has stayed the same. */
    public long overtakenCount(long removedCount) {
        return removedCount - oldestSinceCount;
    }

    public void restartStall(long nowMs) {
        oldestSinceMs = nowMs;
    }

    /** Whether a recall could return anything. */
    public boolean hasAny() {
        return consumer.demand().isRecallable()
                && !consumer.demand().hasDemand()
                && consumer.isActive()
                && consumer.hasAnyInFlight(recalledTo + 1, Long.MAX_VALUE);
    }

    /** Whether the application is known to have received all deliveries that are in flight. */
    public boolean areAllReceived() {
        return consumer.demand().hasDemand()
                || unansweredCount == 0 && !consumer.hasAnyInFlight(recalledTo + 1, Long.MAX_VALUE);
    }

    public boolean hasStale() {
        return hasAny() && consumer.hasAnyInFlight(recalledTo + 1, staleTo);
    }

    public long staleTo() {
        return staleTo;
    }

    /** Asks for all prefetched deliveries, unless the application has received those up to this id. */
    public void recall(long deliveryId, long nowMs) {
        if (deliveryId > recalledTo && hasAny()) {
            recalledTo = deliveryId;
            recalledMs = nowMs;
            unansweredCount++;
            consumer.sendRecall(deliveryId);
        }
    }

    public void onRecallAnswered() {
        unansweredCount = Math.max(0, unansweredCount - 1);
        consumer.enqueue();
    }

    /**
     * Whether the client has neither answered a recall nor asked for a message since. It may be frozen or cut off, and
     * further deliveries would be stuck with it.
     */
    public boolean isSilent() {
        return unansweredCount > 0 && !consumer.demand().hasDemand();
    }

    /** Whether the response to a recall is about to arrive. */
    public boolean isBeingRecalled(long nowMs) {
        return unansweredCount > 0 && Math.abs(nowMs - recalledMs) < RESPONSE_MS;
    }

    /**
     * Returns the id after which a scan has to evaluate selectors. A scan that the budget has ended continues, or it
     * might never finish.
     *
     * @param fingerprint identifies the consumers that the scan is for
     */
    public long beginScan(long fingerprint) {
        if (isScanComplete && fingerprint != unmatchedFingerprint) {
            unmatchedTo = 0;
        }
        if (unmatchedTo == 0) {
            unmatchedFingerprint = fingerprint;
        }
        return Math.max(recalledTo, unmatchedTo);
    }

    public void endScan(long newUnmatchedTo, boolean isComplete) {
        unmatchedTo = newUnmatchedTo;
        isScanComplete = isComplete;
    }
}
