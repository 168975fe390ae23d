package io.epona.broker.message.queue;

import io.epona.protocol.Wildcards;

/**
 * The name of a {@link MessageQueue}, which is either a JMS queue or a topic subscription.
 *
 * @param destination the name of the queue or topic
 * @param isTopic whether this names a subscription
 * @param clientId the subscription's client id, or empty
 * @param subscription the subscription's name, or empty
 */
public record QueueName(String destination, boolean isTopic, String clientId, String subscription) {
    /** Names a JMS queue. */
    public static QueueName ofQueue(String name) {
        return new QueueName(name, false, "", "");
    }

    /** Names an anonymous subscription. */
    public static QueueName ofTopic(String topic) {
        return new QueueName(topic, true, "", "");
    }

    /** Names a durable or shared subscription. */
    public static QueueName ofSubscription(String topic, String clientId, String subscription) {
        return new QueueName(topic, true, clientId, subscription);
    }

    /** Whether this names a subscription to a pattern, whose messages may be of many topics. */
    public boolean isWildcard() {
        return isTopic && Wildcards.isPattern(destination);
    }

    /** For logs and errors. */
    public String text() {
        return subscription.isEmpty() ? destination : clientId + "/" + subscription;
    }

    /** The destination as it is written in properties and exports. */
    public String uri() {
        return (isTopic ? "topic://" : "queue://") + destination;
    }
}
