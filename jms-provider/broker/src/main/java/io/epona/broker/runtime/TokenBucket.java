package io.epona.broker.runtime;

/**
 * A token bucket: tokens accrue at a steady rate, up to a capacity. In any interval, a caller that takes only available
 * tokens gets at most {@code capacity + rate × interval}. One that takes more goes into debt, which the next tokens
 * repay.
 *
 * <p>Times are those of a monotonic clock, such as {@link BrokerEventLoop#nanoTime}. Confined to one thread.
 */
public final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    /** Rounding must not withhold a token at the time that {@link #waitNs} has announced. */
    private static final double TOLERANCE = 1e-6;

    private double ratePerSecond;
    private double capacity;
    /** Negative while the bucket is in debt. */
    private double tokens;

    private long refilledNs;

    /** Creates a full bucket. Rate and capacity must be positive. */
    public TokenBucket(double ratePerSecond, double capacity, long nowNs) {
        this.refilledNs = nowNs;
        this.tokens = capacity;
        setRate(ratePerSecond, capacity, nowNs);
    }

    /** Applies a new rate from now on. The bucket keeps its debt, and the tokens that fit the new capacity. */
    public void setRate(double newRatePerSecond, double newCapacity, long nowNs) {
        if (!(newRatePerSecond > 0 && newCapacity > 0)) {
            throw new IllegalArgumentException(
                    "rate and capacity must be positive: rate=" + newRatePerSecond + " capacity=" + newCapacity);
        }
        if (ratePerSecond > 0) {
            refill(nowNs);
        }
        ratePerSecond = newRatePerSecond;
        capacity = newCapacity;
        tokens = Math.min(tokens, capacity);
    }

    public double ratePerSecond() {
        return ratePerSecond;
    }

    /** The number of whole tokens; negative while the bucket is in debt. */
    public long available(long nowNs) {
        refill(nowNs);
        return (long) Math.floor(tokens + TOLERANCE);
    }

    /** Takes tokens, whether or not they are available. */
    public void take(long count, long nowNs) {
        refill(nowNs);
        tokens -= count;
    }

    /** Returns tokens that were taken and not used, up to the capacity. */
    public void refund(long count, long nowNs) {
        refill(nowNs);
        tokens = Math.min(capacity, tokens + count);
    }

    /**
     * How long it takes until this many tokens are available; 0 if they are.
     *
     * @param count at most the capacity; 0 asks when the debt is repaid
     */
    public long waitNs(long count, long nowNs) {
        assert count <= capacity;
        return available(nowNs) >= count ? 0 : (long) Math.ceil((count - tokens) / ratePerSecond * NANOS_PER_SECOND);
    }

    /** Whether the bucket is as it was created, so that its owner may drop it. */
    public boolean isFull(long nowNs) {
        refill(nowNs);
        return tokens + TOLERANCE >= capacity;
    }

    private void refill(long nowNs) {
        long elapsedNs = nowNs - refilledNs;
        if (elapsedNs > 0) {
            tokens = Math.min(capacity, tokens + elapsedNs * ratePerSecond / NANOS_PER_SECOND);
            refilledNs = nowNs;
        }
    }
}
