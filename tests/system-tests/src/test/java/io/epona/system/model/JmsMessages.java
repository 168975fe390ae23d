package io.epona.system.model;

import io.epona.jms.destination.EponaDestination;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ObservedDelivery;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Translates messages and destinations between the model and JMS. */
final class JmsMessages {
    /** The model's clock stands still here, so one model second must be longer than any run. */
    static final long TIME_FACTOR = 3_600;

    private static final Set<String> PROVIDERS_OWN = Set.of("JMSXDeliveryCount", "JMS_Epona_FirstInGroup");

    /** The client names its temporary destinations itself. */
    final Map<ModelDestinationName, Destination> temporaries = new HashMap<>();

    /** The {@code JMSMessageID} of each message that was sent. */
    final Map<String, String> messageIds = new HashMap<>();

    Destination destination(Session session, ModelDestinationName modelDestinationName) throws JMSException {
        if (modelDestinationName.isTemporary()) {
            return temporaries.get(modelDestinationName);
        }
        return modelDestinationName.isTopic()
                ? session.createTopic(modelDestinationName.name())
                : session.createQueue(modelDestinationName.name());
    }

    private ModelDestinationName address(Destination destination) throws JMSException {
        for (Map.Entry<ModelDestinationName, Destination> temporary : temporaries.entrySet()) {
            if (temporary.getValue().equals(destination)) {
                return temporary.getKey();
            }
        }
        return destination instanceof Topic topic
                ? ModelDestinationName.topic(topic.getTopicName())
                : ModelDestinationName.queue(((jakarta.jms.Queue) destination).getQueueName());
    }

    void send(Session session, ModelMessage message, long nowMs) throws JMSException {
        BytesMessage sent = session.createBytesMessage();
        sent.writeBytes(message.body().bytes());
        sent.setStringProperty(ModelMessage.ID, message.id());
        sent.setJMSCorrelationID(message.correlationId());
        for (Map.Entry<String, String> property :
                message.properties().properties().entrySet()) {
            sent.setStringProperty(property.getKey(), property.getValue());
        }
        if (sent.propertyExists(ModelMessageProperties.DUPLICATE_ID)) {
            // This thread also consumes, so the client would take the repeat of an unacknowledged id for a return.
            sent.setStringProperty(DuplicateIdProperties.TRAIL, "");
        }
        try (MessageProducer producer = session.createProducer(null)) {
            producer.setDeliveryDelay(untilMs(message.deliveryTimeMs(), nowMs));
            producer.send(
                    replyAddress(destination(session, message.destination())),
                    sent,
                    message.isPersistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT,
                    message.priority(),
                    untilMs(message.expirationMs(), nowMs));
        }
        messageIds.put(message.id(), sent.getJMSMessageID());
    }

    /** As in a {@code JMSReplyTo}, a temporary destination is only a name: it does not know that it was deleted. */
    private static Destination replyAddress(Destination destination) {
        return EponaDestination.parse(destination.toString());
    }

    private static long untilMs(long timeMs, long nowMs) {
        return timeMs == 0 ? 0 : (timeMs - nowMs) * TIME_FACTOR;
    }

    ObservedDelivery delivery(int consumer, long tag, jakarta.jms.Message message) throws JMSException {
        Map<String, String> properties = new TreeMap<>();
        for (Enumeration<?> names = message.getPropertyNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            properties.put(name, message.getStringProperty(name));
        }
        properties.keySet().removeAll(PROVIDERS_OWN);
        byte[] body = message.getBody(byte[].class);
        return new ObservedDelivery(
                consumer,
                tag,
                message.getIntProperty("JMSXDeliveryCount"),
                address(message.getJMSDestination()),
                new ObservedDelivery.Headers(
                        message.getJMSDeliveryMode() == DeliveryMode.PERSISTENT,
                        message.getJMSPriority(),
                        message.getJMSExpiration() != 0),
                properties,
                body == null ? new byte[0] : body);
    }
}
