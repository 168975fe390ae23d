package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.TokenBucket;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Applies {@code deliveryRate}, with a token bucket for each queue or subscription that has one. A queue is
 * <i>throttled</i> while a consumer could take a message for which there is no token. Only then does it have a timer.
 * Event loop only.
 */
public final class DeliveryRateLimiter {
    /** The tokens of this time are saved up, so that a late timer or a short pause does not lower the rate. */
    private static final double BURST_SECONDS = 0.05;

    /** All consumers together prefetch the messages of this time, since they may all stall on one database. */
    private static final double PREFETCH_SECONDS = 0.25;

    /** A window of one would make the client fetch on demand. */
    private static final int MIN_PREFETCH = 2;

    private static final long NANOS_PER_MS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Bounds the delay of a timer, however low the rate. */
    private static final long MAX_WAIT_NS = TimeUnit.MINUTES.toNanos(1);

    private final DestinationPolicyResolver policies;
    private final BrokerEventLoop loop;
    private final Consumer<MessageQueue> onToken;
    private final Map<MessageQueue, LimitedQueue> queues = new IdentityHashMap<>();

    private static final class LimitedQueue {
        private final TokenBucket bucket;
        private boolean isThrottled;

        /** When the queue last ceased to be throttled; empty if it never has. */
        private OptionalLong throttledUntilNs = OptionalLong.empty();
        /** Null unless a timer is pending. */
        private BrokerEventLoop.Timer timer;

        LimitedQueue(TokenBucket bucket) {
            this.bucket = bucket;
        }

        void cancelTimer() {
            if (timer != null) {
                timer.cancel();
                timer = null;
            }
        }
    }

    /** @param onToken called when a throttled queue may deliver again */
    public DeliveryRateLimiter(
            DestinationPolicyResolver policies, BrokerEventLoop loop, Consumer<MessageQueue> onToken) {
        this.policies = policies;
        this.loop = loop;
        this.onToken = onToken;
    }

    private double rateOf(MessageQueue queue) {
        return policies.consumerLimits(queue.fullName()).deliveryRate();
    }

    /** Applies the queue's current setting, and returns how many messages its turn may deliver. */
    long beginTurn(MessageQueue queue) {
        double rate = rateOf(queue);
        // A deleted queue may still be scheduled, and nothing would remove its bucket again.
        if (rate == 0 || queue.isDiscarded()) {
            forget(queue);
            return Long.MAX_VALUE;
        }
        long nowNs = loop.nanoTime();
        double capacity = 1 + rate * BURST_SECONDS;
        LimitedQueue limited = queues.get(queue);
        if (limited == null) {
            limited = new LimitedQueue(new TokenBucket(rate, capacity, nowNs));
            queues.put(queue, limited);
        } else if (limited.bucket.ratePerSecond() != rate) {
            limited.bucket.setRate(rate, capacity, nowNs);
            limited.cancelTimer();
        }
        return limited.bucket.available(nowNs);
    }

    /** @param isThrottled whether the turn has ended for lack of a token */
    void endTurn(MessageQueue queue, long deliveredCount, boolean isThrottled) {
        LimitedQueue limited = find(queue);
        if (limited == null) {
            return;
        }
        long nowNs = loop.nanoTime();
        limited.bucket.take(deliveredCount, nowNs);
        if (limited.isThrottled && !isThrottled) {
            limited.throttledUntilNs = OptionalLong.of(nowNs);
        }
        limited.isThrottled = isThrottled;
        if (isThrottled && limited.timer == null) {
            long waitNs = Math.min(MAX_WAIT_NS, limited.bucket.waitNs(1, nowNs));
            limited.timer = loop.schedule(waitNs / NANOS_PER_MS + 1, () -> {
                limited.timer = null;
                onToken.accept(queue);
            });
        }
    }

    /** Returns the tokens of requeued deliveries that no application has seen. */
    public void refund(MessageQueue queue, int count) {
        LimitedQueue limited = find(queue);
        if (limited != null) {
            limited.bucket.refund(count, loop.nanoTime());
        }
    }

    private LimitedQueue find(MessageQueue queue) {
        return queues.isEmpty() ? null : queues.get(queue);
    }

    void forget(MessageQueue queue) {
        LimitedQueue limited = queues.isEmpty() ? null : queues.remove(queue);
        if (limited != null) {
            limited.cancelTimer();
        }
    }

    /** Whether the rate keeps a message from a consumer that could take it. */
    public boolean isThrottled(MessageQueue queue) {
        LimitedQueue limited = find(queue);
        // A closing consumer or a purge causes no turn.
        return limited != null
                && limited.isThrottled
                && queue.consumerCount() > 0
                && queue.messageCount() > queue.lockedCount() + queue.delayedCount();
    }

    /**
     * Returns how long the rate needs to give each of a queue's consumers one message; 0 unless the queue has been
     * throttled since the given time.
     */
    public long throttledRoundMs(MessageQueue queue, long sinceNs) {
        LimitedQueue limited = find(queue);
        if (limited == null || !isThrottled(queue) && limited.throttledUntilNs.orElse(sinceNs) - sinceNs <= 0) {
            return 0;
        }
        return (long) Math.ceil(
                TimeUnit.SECONDS.toMillis(Math.max(1, queue.consumerCount())) / limited.bucket.ratePerSecond());
    }

    /** The prefetch window that bounds the burst of a consumer that has stalled; 0 if the queue has no rate. */
    public int prefetchLimit(MessageQueue queue) {
        double rate = rateOf(queue);
        if (rate == 0) {
            return 0;
        }
        // Rounded up to a power of two, so that consumers that come and go seldom change the others' limits.
        int sharers = queue.hasCompetingConsumers() ? Integer.highestOneBit(queue.consumerCount() - 1) * 2 : 1;
        return Math.max(MIN_PREFETCH, (int) Math.ceil(rate * PREFETCH_SECONDS / Math.max(1, sharers)));
    }
}
