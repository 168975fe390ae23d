package io.epona.broker.destination.flow;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the lagging queue, if any, that an accepted message has entered, and charges the message's credit to its
 * {@link Bottleneck}. Event loop only.
 */
public final class ConsumerBackpressure {
    /** Consumers that have stopped send no frame that would trigger a duty cycle, so a timer does. */
    private static final long POLL_MS = 50;

    /** A subscriber that is this many times slower than the fastest does not hold publishers back. */
    private static final int SLOW_FACTOR = 4;

    private final BrokerEventLoop loop;
    private final Map<MessageQueue, StarvedQueue> starved = new LinkedHashMap<>();
    private final Map<MessageQueue, SubscriberBacklog> subscribers = new IdentityHashMap<>();
    private final Map<DestinationSendGate, LimitOverrun> overruns = new LinkedHashMap<>();

    /** The starved queues and subscribers that may owe credit. */
    private final Set<BackpressureSource> lagging = new LinkedHashSet<>();

    private boolean isPollScheduled;

    ConsumerBackpressure(BrokerEventLoop loop) {
        this.loop = loop;
    }

    /** Lets a non-durable subscription slow down the publishers of unconfirmed messages. */
    public void addSubscriber(MessageQueue queue) {
        subscribers.put(queue, new SubscriberBacklog(queue, loop.nanoTime()));
    }

    public void removeSubscriber(MessageQueue queue) {
        subscribers.remove(queue);
    }

    /** Counts messages that a subscriber has acknowledged outside transactions, whose batches look like a backlog. */
    public void onAcknowledged(MessageQueue queue, long count) {
        SubscriberBacklog subscriber = subscribers.get(queue);
        if (subscriber != null) {
            subscriber.onAcknowledged(count, loop.nanoTime());
        }
    }

    /**
     * Counts the credit that a consumer grants, which is what its application has received.
     *
     * @param hasWaited whether the application has recently had to wait for messages
     */
    public void onConsumerCredit(MessageQueue queue, long messages, long bytes, boolean hasWaited) {
        if (hasWaited && !StarvedQueue.isLimitedByPrefetch(messages, bytes)) {
            starved.computeIfAbsent(queue, StarvedQueue::new).onWaitReported(loop.nanoTime());
        }
        StarvedQueue source = starved.isEmpty() ? null : starved.get(queue);
        if (source != null) {
            source.bottleneck().onConsumed(messages, bytes);
        }
    }

    /** Whether {@link #onAccepted} could have any effect. */
    public boolean hasStarved() {
        return !starved.isEmpty();
    }

    /** Called for confirmed and transacted messages to these queues, before their credit is replenished. */
    public void onAccepted(ProducerCredit producer, List<MessageQueue> queues, long bytes) {
        withhold(findStarved(queues), producer, bytes, Long.MAX_VALUE);
    }

    /** Called for an unconfirmed message that these queues have received, before its credit is replenished. */
    public void onAcceptedUnconfirmed(ProducerCredit producer, List<MessageQueue> queues, long bytes) {
        SubscriberBacklog subscriber = findLaggingSubscriber(queues);
        if (subscriber != null) {
            withhold(subscriber, producer, bytes, subscriber.allowedCount() * bytes);
        } else {
            withhold(findStarved(queues), producer, bytes, StarvedQueue.UNCONFIRMED_WINDOW);
        }
    }

    /** Like {@link #onAcceptedUnconfirmed}, if the destination had no room for the message. */
    public void onAcceptedOverLimit(ProducerCredit producer, DestinationSendGate gate, long bytes) {
        overruns.computeIfAbsent(gate, LimitOverrun::new).onAccepted(producer, bytes);
    }

    private void withhold(BackpressureSource source, ProducerCredit producer, long bytes, long maxWindow) {
        if (source != null) {
            source.bottleneck().withhold(producer, bytes, maxWindow);
            lagging.add(source);
        }
    }

    private StarvedQueue findStarved(List<MessageQueue> queues) {
        for (int i = 0; i < queues.size() && !starved.isEmpty(); i++) {
            StarvedQueue source = starved.get(queues.get(i));
            if (source != null && source.isLagging()) {
                return source;
            }
        }
        return null;
    }

    /** The lagging subscriber with the largest backlog, leaving out those that are far slower than the fastest. */
    private SubscriberBacklog findLaggingSubscriber(List<MessageQueue> queues) {
        SubscriberBacklog found = null;
        long largest = SubscriberBacklog.MIN_ALLOWED;
        long fastest = 0;
        for (int i = 0; i < queues.size() && !subscribers.isEmpty(); i++) {
            MessageQueue queue = queues.get(i);
            SubscriberBacklog subscriber = queue.messageCount() > largest ? subscribers.get(queue) : null;
            if (subscriber != null && subscriber.isLagging()) {
                fastest = fastest == 0 ? highestCapacity(queues) : fastest;
                if (subscriber.capacity() * SLOW_FACTOR > fastest) {
                    found = subscriber;
                    largest = queue.messageCount();
                }
            }
        }
        return found;
    }

    private long highestCapacity(List<MessageQueue> queues) {
        long highest = 0;
        for (int i = 0; i < queues.size(); i++) {
            SubscriberBacklog subscriber = subscribers.get(queues.get(i));
            highest = subscriber == null ? highest : Math.max(highest, subscriber.capacity());
        }
        return highest;
    }

    /** Repays the credit that is due. */
    void release() {
        if (!lagging.isEmpty() || !overruns.isEmpty()) {
            long nowNs = loop.nanoTime();
            lagging.removeIf(source -> hasEnded(source, nowNs));
            overruns.values().removeIf(source -> hasEnded(source, nowNs));
        }
        if (!isPollScheduled && !(lagging.isEmpty() && starved.isEmpty())) {
            isPollScheduled = true;
            loop.schedule(POLL_MS, this::onPoll);
        }
    }

    private static boolean hasEnded(BackpressureSource source, long nowNs) {
        if (source.poll(nowNs)) {
            source.bottleneck().repay();
            return false;
        }
        source.bottleneck().end();
        return true;
    }

    /** A duty cycle follows every timer. */
    private void onPoll() {
        isPollScheduled = false;
        long nowNs = loop.nanoTime();
        starved.values().removeIf(source -> source.hasExpired(nowNs));
    }

    /** The number of producers from which a full or paused destination withholds credit. */
    int overrunningCount() {
        return overruns.values().stream()
                .mapToInt(overrun -> overrun.bottleneck().producerCount())
                .sum();
    }

    void forget(ProducerCredit producer) {
        lagging.forEach(source -> source.forget(producer));
        overruns.values().forEach(source -> source.forget(producer));
    }
}
