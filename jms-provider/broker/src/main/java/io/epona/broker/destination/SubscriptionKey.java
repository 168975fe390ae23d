package io.epona.broker.destination;

/**
 * Identifies a named subscription.
 *
 * @param clientId the client id of its connections; may be empty for a shared subscription
 */
public record SubscriptionKey(String clientId, String name) {
    /** For errors. */
    public String describe() {
        return "clientId=" + clientId + " subscription=" + name;
    }
}
