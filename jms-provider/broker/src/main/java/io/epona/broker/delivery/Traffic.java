package io.epona.broker.delivery;

import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueFigures;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * How messages have left queues and subscriptions. Nearly all are consumed, so only the others are counted, for the few queues
 * that have any. Event loop only.
 */
public final class Traffic {
    private static final Exits NONE = new Exits();

    private final Map<MessageQueue, Exits> byQueue = new IdentityHashMap<>();
    /** Of subscriptions that have ended, by their topics. */
    private final Map<String, Exits> endedByTopic = new HashMap<>();

    private final Exits all = new Exits();
    private final DeliveryHistory history;
    private long damagedInTransit;

    public Traffic(DeliveryHistory history) {
        this.history = history;
    }

    /** What is remembered of single messages. */
    public DeliveryHistory history() {
        return history;
    }

    /** Of all queues, those that are gone included. */
    public Exits all() {
        return all;
    }

    /** Of a queue, or of one subscription. */
    public Exits of(MessageQueue queue) {
        return byQueue.getOrDefault(queue, NONE);
    }

    /** Of the subscriptions to a topic that have ended. */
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

    /** How often that happened since the broker's start. */
    public long damagedInTransit() {
        return damagedInTransit;
    }

    /** A queue goes. What went through a subscription still counts for its topic. */
    void onDiscarded(MessageQueue queue) {
        Exits exits = byQueue.remove(queue);
        String name = queue.fullName().destination();
        if (queue.fullName().isTopic() && !TemporaryDestinations.isTemporary(name)) {
            endedByTopic
                    .computeIfAbsent(name, key -> new Exits())
                    .add(exits == null ? NONE : exits, QueueFigures.of(queue).removed());
        }
    }

    /** A topic is gone. */
    public void forgetTopic(String name) {
        endedByTopic.remove(name);
    }
}
