package io.epona.broker.offline;

/**
 * A durable subscription that receives an imported message.
 *
 * @param clientId empty for a shared subscription without a client id
 * @param selector used if the subscription has to be created; empty for all messages
 * @param isShared used if the subscription has to be created
 * @param isNoLocal used if the subscription has to be created
 * @param deliveryCount the message's previous deliveries from this subscription
 */
public record ImportSubscriptionTarget(
        String clientId, String name, String selector, boolean isShared, boolean isNoLocal, int deliveryCount) {}
