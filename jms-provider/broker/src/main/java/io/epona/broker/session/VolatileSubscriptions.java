package io.epona.broker.session;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.Admission;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Selectors;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Terms;
import io.epona.broker.destination.Topic;
import io.epona.broker.past.HistoryReader;
import io.epona.broker.past.Latecomers;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueName;
import io.epona.broker.selector.Selector;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import java.util.HashMap;
import java.util.Map;

/**
 * Opens non-durable subscriptions. Shared ones have their own namespace: a durable subscription of the same name is
 * unrelated.
 */
final class VolatileSubscriptions {
    private final Destinations destinations;
    private final Deliveries deliveries;
    private final Latecomers latecomers;
    private final Pace pace;
    private final Map<SubscriptionKey, VolatileSubscription> shared = new HashMap<>();

    VolatileSubscriptions(Destinations destinations, Deliveries deliveries, Latecomers latecomers, Pace pace) {
        this.destinations = destinations;
        this.deliveries = deliveries;
        this.latecomers = latecomers;
        this.pace = pace;
    }

    /**
     * Opens an unshared subscription.
     *
     * @param past the history to start from; null to start now
     */
    VolatileSubscription open(
            Connection connection, Topic topic, Selector selector, boolean isNoLocal, HistoryReader past) {
        Admission admission =
                new Admission(selector, isNoLocal ? sender -> sender.id().equals(connection.id()) : null);
        Terms terms = new Terms(topic, selector, false, isNoLocal);
        return add(QueueName.ofTopic(topic.name()), terms, admission, past, () -> {});
    }

    /**
     * Returns the shared subscription of this name, creating it if needed.
     *
     * @param from the start position if it is created, see {@link io.epona.protocol.text.Beginning#position}
     */
    VolatileSubscription share(SubscriptionKey key, Topic topic, Selector selector, long from) throws RefusedException {
        VolatileSubscription known = shared.get(key);
        if (known == null) {
            // Dead letters carry the name, and must still fit a frame.
            if (Utf8.encode(key.name()).length > Protocol.MAX_NAME_LENGTH) {
                throw new RefusedException(
                        ErrorCode.INVALID_DESTINATION,
                        "subscription name is too long: limit=" + Protocol.MAX_NAME_LENGTH);
            }
            HistoryReader past = latecomers.find(topic, selector, from);
            Terms terms = new Terms(topic, selector, true, false);
            QueueName name = QueueName.ofSubscription(topic.name(), key.clientId(), key.name());
            known = add(name, terms, new Admission(selector, null), past, () -> shared.remove(key));
            shared.put(key, known);
        } else if (!known.terms().isSame(topic.name(), Selectors.text(selector), false)) {
            throw new RefusedException(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "shared subscription has consumers with another topic or selector: " + key.describe());
        }
        return known;
    }

    private VolatileSubscription add(
            QueueName name, Terms terms, Admission admission, HistoryReader past, Runnable onEnd) {
        MessageQueue queue = destinations.newVolatileQueue(name);
        terms.topic().add(queue, admission);
        VolatileSubscription subscription = new VolatileSubscription(terms, queue, deliveries, () -> {
            pace.remove(queue);
            onEnd.run();
        });
        if (past == null) {
            pace.add(queue, subscription);
        } else {
            // A subscription that starts with a backlog exerts no backpressure.
            subscription.beginInThePast(latecomers.follow(queue, terms, past));
        }
        return subscription;
    }
}
