package io.epona.broker.destination.flow;

import io.epona.broker.message.queue.MessageQueue;
import java.util.concurrent.TimeUnit;

/**
 * A queue with a backlog whose consumer is fast and still has to wait for messages, because producers saturate the
 * broker, or a socket or CPU that they share with it. A slow consumer never waits for messages, so it does not delay
 * producers.
 */
final class StarvedQueue implements BackpressureSource {
    /** The window for unconfirmed sends. Nothing else limits them, so it is all queueing delay. */
    static final long UNCONFIRMED_WINDOW = 256 * 1024;

    /** A consumer counts as starved for this long after it has reported a wait. */
    private static final long STARVED_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long MIN_GRANT_MESSAGES = 100;
    private static final long MIN_GRANT_BYTES = 128 * 1024;

    private final MessageQueue queue;
    private final Bottleneck bottleneck = new Bottleneck();
    private long reportedNs;
    private boolean isRecent;

    StarvedQueue(MessageQueue queue) {
        this.queue = queue;
    }

    /** Whether a consumer grants so little at a time that its prefetch makes it wait, whatever the load. */
    static boolean isLimitedByPrefetch(long messages, long bytes) {
        return messages < MIN_GRANT_MESSAGES && bytes < MIN_GRANT_BYTES;
    }

    void onWaitReported(long nowNs) {
        reportedNs = nowNs;
        isRecent = true;
    }

    boolean hasExpired(long nowNs) {
        isRecent = nowNs - reportedNs < STARVED_NS;
        return !isRecent;
    }

    /** Needs no clock, and may be true until the next {@link #poll}. */
    boolean isLagging() {
        return isRecent && queue.isBacklogged();
    }

    @Override
    public boolean poll(long nowNs) {
        return !hasExpired(nowNs) && isLagging();
    }

    @Override
    public Bottleneck bottleneck() {
        return bottleneck;
    }
}
