package io.epona.broker.session;

/**
 * How long a consumer's oldest delivery has been overdue, as far as the broker can tell from the settlements. The time
 * begins when a delivery becomes the oldest, and again with each settlement that it may have had to wait for in a
 * prefetch buffer. Event loop only.
 */
final class AckTimeoutClock {
    private final long deliveryId;
    private final RateAllowance allowance = new RateAllowance();
    private long settledCount;
    /** How many more settlements of the session restart the clock. */
    private long aheadCount;

    private long elapsedMs;

    /**
     * @param settledCount the session's settlements so far
     * @param aheadCount how many deliveries the application may process before this one
     */
    AckTimeoutClock(long deliveryId, long settledCount, long aheadCount) {
        this.deliveryId = deliveryId;
        this.settledCount = settledCount;
        this.aheadCount = aheadCount;
    }

    long deliveryId() {
        return deliveryId;
    }

    /**
     * Adds the time since the last call, unless the session has meanwhile settled a delivery that may have been ahead.
     */
    void advance(long intervalMs, long newSettledCount) {
        long settled = newSettledCount - settledCount;
        settledCount = newSettledCount;
        if (settled > 0 && aheadCount > 0) {
            aheadCount -= settled;
            restart();
        } else {
            elapsedMs += intervalMs;
        }
    }

    void restart() {
        elapsedMs = 0;
    }

    RateAllowance allowance() {
        return allowance;
    }

    long elapsedMs() {
        return elapsedMs;
    }
}
