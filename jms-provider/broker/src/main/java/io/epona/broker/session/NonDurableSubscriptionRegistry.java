package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionFilter;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.history.search.MessageHistoryReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import java.util.HashMap;
import java.util.Map;

/**
 * Opens non-durable subscriptions. Shared ones have their own namespace: a durable subscription of the same name is
 * unrelated.
 */
final class NonDurableSubscriptionRegistry {
    private final DestinationRegistry destinations;
    private final DeliveryScheduler deliveries;
    private final RedeliveryHandler redelivery;
    private final SubscriptionCatchUpCoordinator catchUps;
    private final ConsumerBackpressure backpressure;
    private final Map<SubscriptionKey, NonDurableSubscription> shared = new HashMap<>();

    NonDurableSubscriptionRegistry(
            DestinationRegistry destinations,
            DeliveryScheduler deliveries,
            RedeliveryHandler redelivery,
            SubscriptionCatchUpCoordinator catchUps,
            ConsumerBackpressure backpressure) {
        this.destinations = destinations;
        this.deliveries = deliveries;
        this.redelivery = redelivery;
        this.catchUps = catchUps;
        this.backpressure = backpressure;
    }

    /**
     * Opens an unshared subscription.
     *
     * @param historyReader the history to start from; null to start now
     */
    NonDurableSubscription open(
            BrokerConnection connection,
            Topic topic,
            MessageSelector selector,
            boolean isNoLocal,
            MessageHistoryReader historyReader) {
        SubscriptionFilter filter = new SubscriptionFilter(
                selector, isNoLocal ? sender -> sender.id().equals(connection.id()) : null);
        SubscriptionDefinition definition = new SubscriptionDefinition(topic, selector, false, isNoLocal);
        return add(QueueName.ofTopic(topic.name()), definition, filter, historyReader, () -> {});
    }

    /**
     * Returns the shared subscription of this name, creating it if needed.
     *
     * @param from the start position if it is created, see {@link io.epona.protocol.text.StartPosition#position}
     */
    NonDurableSubscription share(SubscriptionKey key, Topic topic, MessageSelector selector, long from)
            throws RequestRejectedException {
        NonDurableSubscription known = shared.get(key);
        if (known == null) {
            // Dead letters carry the name, and must still fit a frame.
            if (Utf8.encode(key.name()).length > Protocol.MAX_NAME_LENGTH) {
                throw new RequestRejectedException(
                        ErrorCode.INVALID_DESTINATION,
                        "subscription name is too long: limit=" + Protocol.MAX_NAME_LENGTH);
            }
            MessageHistoryReader historyReader = catchUps.openHistory(topic, selector, from);
            SubscriptionDefinition definition = new SubscriptionDefinition(topic, selector, true, false);
            QueueName name = QueueName.ofSubscription(topic.name(), key.clientId(), key.name());
            known = add(
                    name, definition, new SubscriptionFilter(selector, null), historyReader, () -> shared.remove(key));
            shared.put(key, known);
        } else if (!known.definition().isSame(topic.name(), SelectorTextParser.text(selector), false)) {
            throw new RequestRejectedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "shared subscription has consumers with another topic or selector: " + key.describe());
        }
        return known;
    }

    private NonDurableSubscription add(
            QueueName name,
            SubscriptionDefinition definition,
            SubscriptionFilter filter,
            MessageHistoryReader historyReader,
            Runnable onEnd) {
        MessageQueue queue = destinations.newVolatileQueue(name);
        definition.topic().add(queue, filter);
        NonDurableSubscription subscription =
                new NonDurableSubscription(definition, queue, deliveries, redelivery, () -> {
                    backpressure.removeSubscriber(queue);
                    onEnd.run();
                });
        if (historyReader == null) {
            backpressure.addSubscriber(queue);
        } else {
            // A subscription that starts with a backlog exerts no backpressure.
            subscription.startInHistory(catchUps.startCatchUp(queue, definition, historyReader));
        }
        return subscription;
    }
}
