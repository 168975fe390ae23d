package io.epona.jms.admin;

/**
 * A snapshot of a durable subscription.
 *
 * @param clientId the client id that it belongs to
 * @param messages the number of messages, including those in flight
 * @param inFlight messages that its consumer has received and not acknowledged
 * @param bytes the encoded size of the messages
 */
public record SubscriptionInfo(
        String clientId, String name, long messages, long inFlight, long bytes, long consumers) {}
