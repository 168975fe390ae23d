package io.epona.gateway.core;

import io.epona.gateway.message.Address;
import io.epona.protocol.wire.DestinationKind;

/**
 * The source that a consumer reads.
 *
 * @param address its kind is known
 * @param selector empty for none
 * @param subscription null for a queue, and for an unshared non-durable subscription
 * @param isAutoDelete whether a queue is to be deleted once it has neither consumers nor messages
 */
public record ConsumerSpec(
        Address address, String selector, boolean isNoLocal, Subscription subscription, boolean isAutoDelete) {
    /** Without auto-delete. */
    public ConsumerSpec(Address address, String selector, boolean isNoLocal, Subscription subscription) {
        this(address, selector, isNoLocal, subscription, false);
    }

    /**
     * A named subscription.
     *
     * @param clientId to which the name belongs; empty only for a shared subscription
     */
    public record Subscription(String clientId, String name, boolean isDurable, boolean isShared) {}

    /** Whether each message goes to only one of the consumers that read the same {@link #source}. */
    boolean isWorkQueue() {
        return address.kind() == DestinationKind.QUEUE || subscription != null && subscription.isShared();
    }

    /** Identifies the queue, the topic or the shared subscription. */
    String source() {
        String shared = subscription != null && subscription.isShared() ? "\n" + subscription.name() : "";
        return address.kind() + ":" + address.name() + shared;
    }
}
