package io.epona.broker.destination;

import io.epona.protocol.shard.DefinitionKey;

/**
 * Identifies a named subscription.
 *
 * @param clientId the client id of its connections; may be empty for a shared subscription
 */
public record SubscriptionKey(String clientId, String name) {
    /** The same key, as shards compare it. */
    public DefinitionKey onAllShards() {
        return DefinitionKey.ofSubscription(clientId, name);
    }

    /** For errors. */
    public String describe() {
        return "clientId=" + clientId + " subscription=" + name;
    }
}
