package io.epona.jms.admin;

/**
 * The queue or durable subscription to which messages are moved.
 *
 * @param destination the queue, or the topic that the messages have in the subscription
 * @param clientId the subscription's, or empty
 * @param subscription empty for a queue
 */
record MoveTarget(String destination, String clientId, String subscription) {
    static MoveTarget ofQueue(String name) {
        return new MoveTarget(name, "", "");
    }

    boolean isQueue() {
        return subscription.isEmpty();
    }
}
