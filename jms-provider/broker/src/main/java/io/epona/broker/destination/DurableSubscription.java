package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;

/** A durable topic subscription: its identity, its definition, and the queue of its messages. */
public record DurableSubscription(SubscriptionKey key, SubscriptionDefinition definition, MessageQueue queue) {
    public Topic topic() {
        return definition.topic();
    }

    /** The subscription outlives connections, so {@code noLocal} excludes all connections with its client id. */
    SubscriptionFilter filter() {
        return new SubscriptionFilter(
                definition.selector(),
                definition.isNoLocal() ? sender -> sender.clientId().equals(key.clientId()) : null);
    }
}
