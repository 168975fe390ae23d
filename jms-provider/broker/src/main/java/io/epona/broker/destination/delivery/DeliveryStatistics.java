package io.epona.broker.destination.delivery;

import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueStatistics;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * Dequeue counters per queue and subscription. Nearly all messages are consumed, so only the other outcomes are
 * counted, for the few queues that have any. Event loop only.
 */
public final class DeliveryStatistics {
    private static final DequeueCounters NONE = new DequeueCounters();

    private final Map<MessageQueue, DequeueCounters> byQueue = new IdentityHashMap<>();
    /** Counters of closed subscriptions, by topic. */
    private final Map<String, DequeueCounters> endedByTopic = new HashMap<>();

    private final DequeueCounters all = new DequeueCounters();
    private final DeliveryTrace trace;
    private long damagedInTransit;

    public DeliveryStatistics(DeliveryTrace trace) {
        this.trace = trace;
    }

    /** The trace of individual messages. */
    public DeliveryTrace trace() {
        return trace;
    }

    /** The totals of all queues, including deleted ones. */
    public DequeueCounters all() {
        return all;
    }

    /** The counters of a queue or subscription. */
    public DequeueCounters of(MessageQueue queue) {
        return byQueue.getOrDefault(queue, NONE);
    }

    /** The totals of a topic's closed subscriptions. */
    public DequeueCounters ofEnded(String topic) {
        return endedByTopic.getOrDefault(topic, NONE);
    }

    private DequeueCounters at(MessageQueue queue) {
        return byQueue.computeIfAbsent(queue, _ -> new DequeueCounters());
    }

    void onRedelivered(MessageQueue queue, int count) {
        at(queue).onRedelivered(count);
        all.onRedelivered(count);
    }

    /** Deliveries were revoked at the acknowledgement timeout. */
    public void onTimedOut(MessageQueue queue, int count) {
        at(queue).onTimedOut(count);
        all.onTimedOut(count);
    }

    void onDeadLettered(MessageQueue queue, DeadLetterMover.DeadLetterCause cause) {
        at(queue).onDeadLettered(cause);
        all.onDeadLettered(cause);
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
        DequeueCounters exits = byQueue.remove(queue);
        String name = queue.fullName().destination();
        if (queue.fullName().isTopic() && !TemporaryDestinations.isTemporary(name)) {
            endedByTopic
                    .computeIfAbsent(name, _ -> new DequeueCounters())
                    .add(exits == null ? NONE : exits, QueueStatistics.of(queue).removed());
        }
    }

    /** Drops the counters of a deleted topic. */
    public void forgetTopic(String name) {
        endedByTopic.remove(name);
    }
}
