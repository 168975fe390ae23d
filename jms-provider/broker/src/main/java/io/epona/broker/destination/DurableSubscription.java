package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;

/** A durable topic subscription: its identity, its definition, and the queue of its messages. */
public record DurableSubscription(SubscriptionKey key, SubscriptionDefinition terms, MessageQueue queue) {
    public Topic topic() {
        return terms.topic();
    }

    /** The subscription outlives connections, so {@code noLocal} excludes all connections with its client id. */
    SubscriptionFilter admission() {
        return new SubscriptionFilter(
                terms.selector(),
                terms.isNoLocal() ? sender -> sender.clientId().equals(key.clientId()) : null);
    }
}
