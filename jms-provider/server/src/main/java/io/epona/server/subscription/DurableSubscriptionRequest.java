package io.epona.server.subscription;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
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
    /** Whether the client id and name are taken. {@link #create} accepts an equal subscription. */
    public boolean exists(EponaAdmin admin) throws JMSException {
        return admin.durableSubscriptions().find(clientId, name) != null;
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
