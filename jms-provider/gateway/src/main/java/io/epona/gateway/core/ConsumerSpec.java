package io.epona.gateway.core;

import io.epona.gateway.message.Address;

/**
 * What a consumer reads.
 *
 * @param address its kind is known
 * @param selector empty for none
 * @param subscription null for a queue, and for an unshared non-durable subscription
 */
public record ConsumerSpec(Address address, String selector, boolean isNoLocal, Subscription subscription) {
    /**
     * A named subscription.
     *
     * @param clientId to which the name belongs; empty only for a shared subscription
     */
    public record Subscription(String clientId, String name, boolean isDurable, boolean isShared) {}
}
