package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.settings.DeliveryPolicy;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Computes the delays of {@link RedeliveryCause}. Causes that are not counted back off by how often they have repeated
 * for a message, which is remembered only in memory, and only for the latest messages. Event loop only.
 */
final class RedeliveryDelays {
    private static final int MAX_MESSAGES = 4_096;
    private static final long BACKOFF_MS = 10;
    private static final long MAX_BACKOFF_MS = 5_000;
    private static final long LONG_BACKOFF_MS = 1_000;
    private static final long MAX_LONG_BACKOFF_MS = 60_000;

    /** A client may have other reasons to release a message this often. */
    private static final int FREE_RELEASES = 2;

    /** A blocked message keeps its place for this many redeliveries, which take about 20 s. */
    private static final int ORDERED_REPEATS = 12;

    private final BrokerEventLoop loop;
    private final Map<Key, Integer> repeats = new LinkedHashMap<>();

    /** The queues that a blocked message has recently lost its place in, each with the timer that forgets that. */
    private final Map<MessageQueue, BrokerEventLoop.Timer> reordered = new IdentityHashMap<>();

    // The present batch
    private MessageQueue queue;
    private DeliveryPolicy policy;
    private boolean isLimited;
    private int repeatCount;
    private long pauseMs;
    private boolean hasReordered;

    private record Key(int queueNumber, long messageNumber) {}

    RedeliveryDelays(BrokerEventLoop loop) {
        this.loop = loop;
    }

    /**
     * Begins a batch of messages that are requeued together. They all back off like the first, so that they stay in
     * order.
     *
     * @param limitsDeliveries whether the queue dead-letters at {@code maxDeliveries}
     */
    void begin(MessageQueue newQueue, DeliveryPolicy newPolicy, boolean limitsDeliveries) {
        queue = newQueue;
        policy = newPolicy;
        isLimited = limitsDeliveries;
        repeatCount = -1;
        pauseMs = 0;
        hasReordered = false;
    }

    /** Returns the time for which later messages may overtake this one. */
    long delayMs(RedeliveryCause cause, long number, int failures) {
        return switch (cause.delay()) {
            case NO -> 0;
            case IF_REPEATED -> backoffMs(LONG_BACKOFF_MS, repeat(number) - FREE_RELEASES, MAX_LONG_BACKOFF_MS);
            case BACKOFF -> policy.redeliveryDelayMs() > 0 ? configuredMs(number, failures) : blockedMs(number);
            case LONG_BACKOFF ->
                Math.max(
                        configuredMs(number, failures),
                        backoffMs(LONG_BACKOFF_MS, repeat(number), MAX_LONG_BACKOFF_MS));
            case AT_LIMIT -> suspectedMs(failures);
            case CONFIGURED -> configuredMs(number, failures);
        };
    }

    /**
     * A sole consumer, such as a forwarder, relies on the order, so its whole queue waits. But one message must not
     * hold up the others for ever, unless the queue lets a poison message do that too.
     */
    private long blockedMs(long number) {
        long backoffMs = backoffMs(BACKOFF_MS, repeat(number), MAX_BACKOFF_MS);
        hasReordered = isLimited && (repeatCount >= ORDERED_REPEATS || reordered.containsKey(queue));
        if (hasReordered || queue.hasCompetingConsumers()) {
            return backoffMs(LONG_BACKOFF_MS, repeatCount, MAX_BACKOFF_MS);
        }
        pauseMs = backoffMs;
        return 0;
    }

    /**
     * Workers that shut down together pass a good job along quickly, and a backoff lets them leave before it is
     * dead-lettered. A delay reorders the queue, so it begins only at the limit, where the message would otherwise have
     * left the queue.
     */
    private long suspectedMs(int failures) {
        long maxMs = LONG_BACKOFF_MS << RedeliveryCause.ALLOWANCE - 1;
        return isLimited ? backoffMs(LONG_BACKOFF_MS, failures - policy.maxDeliveries(), maxMs) : 0;
    }

    private static long backoffMs(long firstMs, int doublings, long maxMs) {
        return doublings < 0 ? 0 : Math.min(maxMs, firstMs << Math.min(doublings, Integer.SIZE));
    }

    /** The jitter depends only on the delivery, so that simulations are reproducible. */
    private long configuredMs(long number, int failures) {
        long seed = (number * 31 + failures) * 31 + queue.number();
        return policy.redeliveryDelayMs() == 0
                ? 0
                : policy.redeliveryDelayMs(Math.max(1, failures), new SplittableRandom(seed).nextDouble());
    }

    /** Returns how often the batch's first message has been here before. */
    private int repeat(long number) {
        if (repeatCount < 0) {
            Key key = new Key(queue.number(), number);
            Integer former = repeats.remove(key);
            repeatCount = former == null ? 0 : former;
            if (repeats.size() == MAX_MESSAGES) {
                repeats.remove(repeats.keySet().iterator().next());
            }
            repeats.put(key, repeatCount + 1);
        }
        return repeatCount;
    }

    void end() {
        MessageQueue ended = queue;
        if (pauseMs > 0) {
            loop.schedule(pauseMs, ended.pause());
        } else if (hasReordered) {
            BrokerEventLoop.Timer former =
                    reordered.put(ended, loop.schedule(MAX_LONG_BACKOFF_MS, () -> reordered.remove(ended)));
            if (former != null) {
                former.cancel();
            }
        }
    }
}
