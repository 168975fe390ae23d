package io.epona.broker.offline;

import java.util.List;

/**
 * An encoded message to import, and its targets.
 *
 * @param destination the name of the queue or topic
 * @param subscriptions the topic's subscriptions that receive it; empty for a queue
 * @param deliveryCount its previous deliveries from the queue
 * @param options the headers that the broker acts on
 * @param encoded headers, properties and body, as template 100 of the wire protocol
 */
public record ImportedMessage(
        String destination,
        boolean isQueue,
        List<ImportSubscriptionTarget> subscriptions,
        int deliveryCount,
        Options options,
        byte[] encoded) {

    /** The send options of the message. The expiration is in epoch milliseconds, 0 for never. */
    public record Options(boolean isPersistent, int priority, long expirationMs) {}
}
