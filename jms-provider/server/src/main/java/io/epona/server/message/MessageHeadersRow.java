package io.epona.server.message;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Topic;

/**
 * The headers of a message, as commands and the console display them.
 *
 * @param destination only for a topic, since a wildcard subscription has the messages of many
 */
public record MessageHeadersRow(
        String id,
        long timestampMs,
        int priority,
        @Column("persistent") boolean isPersistent,
        long expirationMs,
        int deliveryCount,
        @Column(omit = IF_NULL) String destination,
        @Column(omit = IF_NULL) String correlationId,
        @Column(omit = IF_NULL) String type)
        implements Row {
    public static MessageHeadersRow of(Message message) throws JMSException {
        return new MessageHeadersRow(
                message.getJMSMessageID(),
                message.getJMSTimestamp(),
                message.getJMSPriority(),
                message.getJMSDeliveryMode() == DeliveryMode.PERSISTENT,
                message.getJMSExpiration(),
                message.getIntProperty("JMSXDeliveryCount"),
                message.getJMSDestination() instanceof Topic topic ? "topic://" + topic.getTopicName() : null,
                message.getJMSCorrelationID(),
                message.getJMSType());
    }
}
