package io.epona.broker.destination.flow;

import io.epona.broker.message.queue.MessageQueue;
import java.util.concurrent.TimeUnit;

/** The backlog of a non-durable subscription, which lags if it is more than the subscriber consumes in 50 ms. */
final class SubscriberBacklog implements BackpressureSource {
    /** Always allowed; with less, a high-latency link to a subscriber would never be saturated. */
    static final long MIN_ALLOWED = 100;

    /** Rates are in messages per this interval. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int ALLOWED_PER_INTERVAL = 5;

    private final MessageQueue queue;
    private final Bottleneck bottleneck = new Bottleneck();
    private long intervalStartNs;
    private long acknowledgedCount;
    private long rate;
    private long peakRate;

    /** Whether the subscriber consumed nothing in the previous interval, so that the rate is from the current one. */
    private boolean isFirstInterval;

    SubscriberBacklog(MessageQueue queue, long nowNs) {
        this.queue = queue;
        this.intervalStartNs = nowNs;
    }

    void onAcknowledged(long count, long nowNs) {
        measure(nowNs);
        if (rate == 0) {
            intervalStartNs = nowNs;
            isFirstInterval = true;
        }
        acknowledgedCount += count;
        if (isFirstInterval) {
            // A publisher that is not slowed down for a whole interval builds a backlog of many seconds.
            rate = rateOver(Math.max(nowNs - intervalStartNs, INTERVAL_NS / ALLOWED_PER_INTERVAL));
        }
        bottleneck.onConsumed(count, count * queue.entries().averageLength());
    }

    private void measure(long nowNs) {
        long passedNs = nowNs - intervalStartNs;
        if (passedNs >= INTERVAL_NS) {
            rate = rateOver(passedNs);
            peakRate = Math.max(peakRate, rate);
            acknowledgedCount = 0;
            intervalStartNs = nowNs;
            isFirstInterval = false;
        }
    }

    private long rateOver(long passedNs) {
        return (long) ((double) acknowledgedCount * INTERVAL_NS / passedNs);
    }

    /** How fast the subscriber can consume. The current rate of one that keeps up is only that of its publishers. */
    long capacity() {
        return queue.messageCount() > MIN_ALLOWED ? rate : Math.max(rate, peakRate);
    }

    long allowedCount() {
        return Math.max(MIN_ALLOWED, rate / ALLOWED_PER_INTERVAL);
    }

    /** Needs no clock, and may be true until the next {@link #poll}. */
    boolean isLagging() {
        return rate > 0 && queue.messageCount() > allowedCount();
    }

    @Override
    public boolean poll(long nowNs) {
        measure(nowNs);
        return rate > 0 && queue.messageCount() > allowedCount() / 2;
    }

    @Override
    public Bottleneck bottleneck() {
        return bottleneck;
    }
}
