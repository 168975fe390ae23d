package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The durable subscriptions by their keys. Event loop only. */
final class DurableSubscriptionTable {
    private static final int SUGGESTED_CLIENT_IDS = 5;

    private final Map<SubscriptionKey, DurableSubscription> byKey = new HashMap<>();

    /** Null if there is none. */
    DurableSubscription get(SubscriptionKey key) {
        return byKey.get(key);
    }

    /** The subscription that has this queue, or null. */
    DurableSubscription of(MessageQueue queue) {
        QueueName name = queue.fullName();
        DurableSubscription known = get(new SubscriptionKey(name.clientId(), name.subscription()));
        return known != null && known.queue() == queue ? known : null;
    }

    Collection<DurableSubscription> all() {
        return byKey.values();
    }

    /** Adds a subscription here and to its topic. */
    void add(DurableSubscription subscription) {
        subscription.topic().add(subscription.queue(), subscription.filter());
        byKey.put(subscription.key(), subscription);
    }

    void remove(DurableSubscription subscription) {
        byKey.remove(subscription.key());
        subscription.topic().remove(subscription.queue());
    }

    /** See {@link DestinationRegistry#requireSubscription}. */
    DurableSubscription require(SubscriptionKey key, Predicate<Topic> isVisible) throws RequestRejectedException {
        DurableSubscription known = get(key);
        if (known != null) {
            return known;
        }
        List<String> clientIds = all().stream()
                .filter(each -> each.key().name().equals(key.name()) && isVisible.test(each.topic()))
                .map(each -> '"' + each.key().clientId() + '"')
                .limit(SUGGESTED_CLIENT_IDS)
                .toList();
        throw new RequestRejectedException(
                ErrorCode.NO_SUCH_SUBSCRIPTION,
                clientIds.isEmpty()
                        ? "no such subscription: " + key.describe()
                        : "no such subscription, but the name exists with another client id: " + key.describe()
                                + " clientIds=" + clientIds);
    }
}
