package io.epona.server.subscription;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.Topic;

/**
 * A durable subscription that an administrator creates before its application connects.
 *
 * @param clientId empty for a subscription without a client ID, which is always shared
 * @param from the start position
 * @param selector empty for all messages
 */
public record DurableSubscriptionRequest(
        String topic, String name, String clientId, boolean isShared, String from, String selector) {
    /**
     * Whether the client id and name are taken. {@link #create} accepts an equal subscription, and an older broker
     * replaces any other.
     */
    public boolean exists(EponaAdmin admin) throws JMSException {
        try {
            return admin.durableSubscriptions().find(clientId, name) != null;
        } catch (JMSException e) {
            if (!ErrorCode.NOT_SUPPORTED.label().equals(e.getErrorCode())) {
                throw e;
            }
            // An older broker lists subscriptions only by topic.
            return admin.topic(topic) != null
                    && admin.subscriptions(topic).stream()
                            .anyMatch(each ->
                                    each.name().equals(name) && each.clientId().equals(clientId));
        }
    }

    /** Creates the subscription. The connection must be unused, so that its client ID can be set. */
    public void create(Connection connection) throws JMSException {
        if (!clientId.isEmpty()) {
            connection.setClientID(clientId);
        }
        try (Session session = connection.createSession()) {
            Topic begun = EponaJms.beginningAt(session.createTopic(topic), from);
            if (isShared || clientId.isEmpty()) {
                session.createSharedDurableConsumer(begun, name, selector).close();
            } else {
                session.createDurableConsumer(begun, name, selector, false).close();
            }
        }
    }
}
