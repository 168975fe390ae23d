package io.epona.broker.delivery;

import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueFigures;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Dequeue counters per queue and subscription. Nearly all messages are consumed, so only the other outcomes are
 * counted, for the few queues that have any. Event loop only.
 */
public final class Traffic {
    private static final Exits NONE = new Exits();

    private final Map<MessageQueue, Exits> byQueue = new IdentityHashMap<>();
    /** Counters of closed subscriptions, by topic. */
    private final Map<String, Exits> endedByTopic = new HashMap<>();

    private final Exits all = new Exits();
    private final DeliveryHistory history;
    private long damagedInTransit;

    public Traffic(DeliveryHistory history) {
        this.history = history;
    }

    /** The trace of individual messages. */
    public DeliveryHistory history() {
        return history;
    }

    /** The totals of all queues, including deleted ones. */
    public Exits all() {
        return all;
    }

    /** The counters of a queue or subscription. */
    public Exits of(MessageQueue queue) {
        return byQueue.getOrDefault(queue, NONE);
    }

    /** The totals of a topic's closed subscriptions. */
    public Exits ofEnded(String topic) {
        return endedByTopic.getOrDefault(topic, NONE);
    }

    private Exits at(MessageQueue queue) {
        return byQueue.computeIfAbsent(queue, key -> new Exits());
    }

    void onRedelivered(MessageQueue queue) {
        at(queue).onRedelivered();
        all.onRedelivered();
    }

    void onGivenUp(MessageQueue queue, DeadLetters.Cause cause) {
        at(queue).onGivenUp(cause);
        all.onGivenUp(cause);
    }

    /** An administrator has removed or moved messages. */
    public void onTaken(MessageQueue queue, long count) {
        if (count > 0) {
            at(queue).onTaken(count);
            all.onTaken(count);
        }
    }

    /** A message failed its checksum between a client and the broker, in either direction. */
    public void onDamagedInTransit() {
        damagedInTransit++;
    }

    /** The number of such failures since the broker started. */
    public long damagedInTransit() {
        return damagedInTransit;
    }

    /** Called when a queue is deleted. A subscription's counters are added to its topic's. */
    void onDiscarded(MessageQueue queue) {
        Exits exits = byQueue.remove(queue);
        String name = queue.fullName().destination();
        if (queue.fullName().isTopic() && !TemporaryDestinations.isTemporary(name)) {
            endedByTopic
                    .computeIfAbsent(name, key -> new Exits())
                    .add(exits == null ? NONE : exits, QueueFigures.of(queue).removed());
        }
    }

    /** Drops the counters of a deleted topic. */
    public void forgetTopic(String name) {
        endedByTopic.remove(name);
    }
}
