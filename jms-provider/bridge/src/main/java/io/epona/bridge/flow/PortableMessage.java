package io.epona.bridge.flow;

import io.epona.bridge.provider.DestinationName;
import io.epona.bridge.provider.Provider;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.Map;

/**
 * A message as the target is to get it, independent of any provider.
 *
 * @param correlationId a string, a byte array, or null
 * @param replyTo null for none
 * @param expirationMs 0 for never
 * @param dueMs 0 for at once
 */
record PortableMessage(
        MessageBody body,
        Map<String, Object> properties,
        Object correlationId,
        String type,
        DestinationName replyTo,
        int deliveryMode,
        int priority,
        long expirationMs,
        long dueMs,
        LoopDetector.History history) {
    /** Sets the body, the properties and the headers that need no session. */
    void writeTo(Message message, Provider provider) throws JMSException {
        body.writeTo(message, provider);
        for (Map.Entry<String, Object> property : properties.entrySet()) {
            provider.setProperty(message, property.getKey(), property.getValue());
        }
        if (correlationId instanceof byte[] bytes) {
            message.setJMSCorrelationIDAsBytes(bytes);
        } else if (correlationId instanceof String text) {
            message.setJMSCorrelationID(text);
        }
        if (type != null) {
            message.setJMSType(type);
        }
    }

    /** A message that has expired on its way is still sent, so that the target's expiry handling applies. */
    long timeToLiveMs(long nowMs) {
        return expirationMs == 0 ? 0 : Math.max(1, expirationMs - nowMs);
    }
}
