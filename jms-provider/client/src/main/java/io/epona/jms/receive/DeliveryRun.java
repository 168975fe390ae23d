package io.epona.jms.receive;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The next prefetched deliveries of a consumer, which one thread may claim in order without the session lock. They stay
 * in the prefetch buffer until a holder of the lock ends the run and takes those that were claimed.
 */
public final class DeliveryRun {
    private static final int ENDED = -1;

    private final InboundDelivery[] deliveries;
    private final int start;
    private final int limit;
    /** The number of claimed deliveries, or {@link #ENDED}. */
    private final AtomicInteger state = new AtomicInteger();

    // Confined to the claiming thread
    private int claimedCount;
    private long remainingBytes;

    /** @param limit the most deliveries to claim; none if it is not positive */
    DeliveryRun(InboundDelivery[] deliveries, int start, int limit, long maxBytes) {
        this.deliveries = deliveries;
        this.start = start;
        this.limit = limit;
        this.remainingBytes = maxBytes;
    }

    static DeliveryRun empty() {
        return new DeliveryRun(null, 0, 0, 0);
    }

    /** The delivery that {@link #claim} would claim; null if the run has no more. */
    public InboundDelivery peek() {
        InboundDelivery next = claimedCount < limit ? deliveries[start + claimedCount] : null;
        return next != null && next.length() <= remainingBytes ? next : null;
    }

    /**
     * Claims the delivery that {@link #peek} has returned, whose message the caller then owns; false if the run has
     * ended.
     */
    public boolean claim() {
        if (!state.compareAndSet(claimedCount, claimedCount + 1)) {
            return false;
        }
        remainingBytes -= deliveries[start + claimedCount++].length();
        return true;
    }

    /** Prevents further claims, and returns the number of claimed deliveries. Call it once, with the lock held. */
    public int end() {
        return state.getAndSet(ENDED);
    }
}
