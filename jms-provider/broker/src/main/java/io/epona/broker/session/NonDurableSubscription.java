package io.epona.broker.session;

import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/** A non-durable subscription, which exists as long as it has an open consumer. */
final class NonDurableSubscription {
    private final SubscriptionDefinition definition;
    private final MessageQueue queue;
    private final DeliveryScheduler deliveries;
    private final RedeliveryHandler redelivery;
    private final Runnable onEnd;
    /** The consumers, including closed ones that still have messages in flight. */
    private final Set<QueueConsumer> members = new LinkedHashSet<>();

    /** Supplies the number of the last historical message; null if the subscription did not start in history. */
    private LongSupplier historyEnd;

    private boolean isEnded;
    /** @param onEnd runs after the subscription has been removed from its topic */
    NonDurableSubscription(
            SubscriptionDefinition definition,
            MessageQueue queue,
            DeliveryScheduler deliveries,
            RedeliveryHandler redelivery,
            Runnable onEnd) {
        this.definition = definition;
        this.queue = queue;
        this.deliveries = deliveries;
        this.redelivery = redelivery;
        this.onEnd = onEnd;
    }

    /** Marks messages up to a number as historical. That number is known once the subscription has caught up. */
    void startInHistory(LongSupplier newPastEnd) {
        historyEnd = newPastEnd;
        deliveries.setDeliversHistory(queue, true);
    }

    /** Whether a message is historical and must be marked as replayed. */
    boolean isHistorical(long number) {
        if (historyEnd != null && number > historyEnd.getAsLong()) {
            // Requeued messages keep their position, so a few historical ones may still follow.
            deliveries.setDeliversHistory(queue, false);
            return false;
        }
        return historyEnd != null;
    }

    SubscriptionDefinition definition() {
        return definition;
    }

    MessageQueue queue() {
        return queue;
    }

    void join(QueueConsumer consumer) {
        members.add(consumer);
    }

    void leave(QueueConsumer consumer) {
        members.remove(consumer);
    }

    /** Whether the subscription has ended and its queue is discarded. */
    boolean isEnded() {
        return isEnded;
    }

    /** Ends the subscription if the consumer that has just closed was the last. */
    void onClosed() {
        if (queue.consumerCount() == 0) {
            definition.topic().remove(queue);
            for (QueueConsumer member : members) {
                redelivery.requeue(member, Long.MIN_VALUE, Long.MAX_VALUE, RedeliveryCause.UNSEEN);
            }
            members.clear();
            isEnded = true;
            deliveries.discard(queue);
            onEnd.run();
        }
    }
}
