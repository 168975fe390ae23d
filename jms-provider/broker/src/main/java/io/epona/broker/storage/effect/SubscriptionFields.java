package io.epona.broker.storage.effect;

/**
 * A durable subscription, with the numbers of its queue and its topic.
 *
 * @param clientId empty for a shared subscription without a client id
 * @param selector empty to select all messages
 */
public record SubscriptionFields(
        int queue, int topic, boolean isShared, boolean isNoLocal, String clientId, String name, String selector) {}
