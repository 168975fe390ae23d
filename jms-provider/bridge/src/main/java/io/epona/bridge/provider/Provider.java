package io.epona.bridge.provider;

import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageEOFException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The JMS client of one broker. The default methods use only the specification. Thread-safe; methods may block. */
public interface Provider {
    /** In place of a {@code duplicateIdKey} that the broker does not report. */
    String UNKNOWN_ID_KEY = "(unknown)";

    ProviderSettings settings();

    boolean hasXa();

    /**
     * What tells the broker from others that have the same address, and stays the same across its restarts and
     * failovers. Empty if the address has to do.
     */
    default Optional<String> findIdentity() throws JMSException {
        return BrokerIdentities.find(settings());
    }

    /** Whether a durable subscription, whose client id is the same as its name, is known not to exist. */
    default boolean lacksSubscription(String name) throws JMSException {
        return BrokerIdentities.lacksSubscription(settings(), name);
    }

    /** @param clientId null for none */
    ProviderSession connect(boolean isXa, String clientId) throws JMSException;

    /**
     * Starts to consume in the session's transaction.
     *
     * @param subscription the name of the durable subscription, if the source is a topic
     * @param selector null for none
     * @throws UndeliverableMessageException if the source is known to have messages that would make the consumer fail,
     *     or to be purged when the consumer closes
     */
    default MessageFeed consume(Session session, DestinationName source, String subscription, String selector)
            throws JMSException {
        MessageConsumer consumer = source.consumer(session, subscription, selector);
        return timeoutMs -> timeoutMs == 0 ? consumer.receiveNoWait() : consumer.receive(timeoutMs);
    }

    /** @param selector null for none */
    default MessageFeed browse(Session session, DestinationName queue, String selector) throws JMSException {
        Enumeration<?> messages =
                session.createBrowser((Queue) queue.in(session), selector).getEnumeration();
        return _ -> messages.hasMoreElements() ? (Message) messages.nextElement() : null;
    }

    /**
     * Fails if a queue's name is known to be wrong. A missing queue passes if the broker may have deleted it for being
     * empty.
     */
    default void checkSourceQueue(Session session, String queue) throws JMSException {}

    /** Whether a queue is known not to exist. */
    default boolean lacksQueue(Session session, String queue) throws JMSException {
        return false;
    }

    /** Fails if the broker is known to confirm sends to this queue without storing them. */
    default MessageProducer producer(Session session, DestinationName destination) throws JMSException {
        return session.createProducer(destination.in(session));
    }

    /** Why a queue is known not to keep every message until it is consumed. */
    default Optional<String> findDiscardPolicy(Session session, String queue) throws JMSException {
        return Optional.empty();
    }

    /**
     * Why each of the messages that a browser has skipped would be
     * {@linkplain #parkUndeliverable parked by the broker}.
     */
    default List<String> findSkipped(MessageFeed browser) throws JMSException {
        return List.of();
    }

    /**
     * Asks the broker to move messages to another queue, and counts them. The consumer that has met them must be
     * closed.
     */
    default int parkUndeliverable(UndeliverableMessageException undeliverable, String queue) throws JMSException {
        throw new JMSException("this provider cannot move a message");
    }

    /**
     * The body of a received message that has none of the five body types; null if it has no body.
     *
     * @param session the one that has received it
     * @throws MessageFormatException if it has a body that cannot be moved as bytes, or may have one
     */
    default byte[] untypedBody(Message message, Session session) throws JMSException {
        return null;
    }

    /** The body of a received map message. */
    default Map<String, Object> entries(MapMessage message) throws JMSException {
        Map<String, Object> entries = new LinkedHashMap<>();
        for (Enumeration<?> names = message.getMapNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            entries.put(name, message.getObject(name));
        }
        return entries;
    }

    /** Whether a received stream message has ended within a value, which its client reports like the regular end. */
    default boolean isTruncated(StreamMessage message, MessageEOFException end) throws JMSException {
        return false;
    }

    /** All properties of a received message. */
    default Map<String, Object> properties(Message message) throws JMSException {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (Enumeration<?> names = message.getPropertyNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            properties.put(name, message.getObjectProperty(name));
        }
        // ActiveMQ Classic does not list these two.
        for (String name : List.of("JMSXGroupID", "JMSXGroupSeq")) {
            if (message.getObjectProperty(name) != null) {
                properties.put(name, message.getObjectProperty(name));
            }
        }
        return properties;
    }

    /**
     * Sets a property of a new message, if possible also one whose name JMS does not allow, such as {@code x-trace-id}.
     */
    default void setProperty(Message message, String name, Object value) throws JMSException {
        message.setObjectProperty(name, value);
    }

    /** The id that the sender has given a received message; null for none. */
    default String messageId(Message message) throws JMSException {
        return message.getJMSMessageID();
    }

    default DestinationName nameOf(Destination replyTo) throws JMSException {
        return DestinationName.of(replyTo);
    }

    /** The serialized object of a received message; null if it has none. */
    byte[] serializedObject(ObjectMessage message) throws JMSException;

    /** Sets the body of a new message. */
    void setSerializedObject(ObjectMessage message, byte[] bytes) throws JMSException;

    /**
     * Tells apart the messages of a queue that have the same {@code JMSMessageID}, and stays the same in a redelivery.
     * Null if the client has no such id.
     */
    default String enqueueId(Message message) throws JMSException {
        return null;
    }

    /** Changes properties of a received message; a null value removes one. */
    default void changeProperties(Message message, Map<String, String> changes) throws JMSException {
        Map<String, Object> properties = properties(message);
        properties.keySet().removeIf(name -> name.equals("JMSXDeliveryCount") || changes.containsKey(name));
        changes.forEach((name, value) -> properties.compute(name, (_, _) -> value));
        message.clearProperties();
        for (Map.Entry<String, Object> property : properties.entrySet()) {
            setProperty(message, property.getKey(), property.getValue());
        }
    }

    /** The names of the applications' queues. */
    default List<String> queues() throws JMSException {
        throw new JMSException("this provider cannot list its queues: name each one, without wildcards");
    }

    /**
     * The number of a queue's messages that no browser shows, because they are delayed or in flight; empty if unknown.
     */
    default OptionalLong hiddenCount(String queue) throws JMSException {
        return OptionalLong.empty();
    }

    /** The number of all messages of a queue, as the broker counts them; empty if unknown. */
    default OptionalLong depth(String queue) throws JMSException {
        return OptionalLong.empty();
    }

    /** Whether a queue's counts are known to include the messages that prepared XA branches have received. */
    default boolean countsPreparedReceives() {
        return false;
    }

    /**
     * Whether received messages join a transaction only at {@link MessageFeed#acknowledge}, so that it need not begin
     * earlier.
     */
    default boolean defersAcknowledgements() {
        return false;
    }

    /**
     * Whether the broker rolls back an unprepared XA branch only if its connection fails, and not if that is closed.
     */
    default boolean keepsOpenBranchOnClose() {
        return false;
    }

    /** Whether a topic is known to have no subscription. */
    default boolean lacksSubscriptions(String topic) throws JMSException {
        return false;
    }

    /** The number of messages after which a browser may end, although the queue has more. */
    default long browseLimit() {
        return Long.MAX_VALUE;
    }

    /** The size above which the broker is known to reject a message. */
    default long messageLimit() throws JMSException {
        return Long.MAX_VALUE;
    }

    /** Makes a queue's delayed messages deliverable at once. They keep their {@code JMSDeliveryTime}. */
    default void releaseDelayed(String queue) throws JMSException {
        throw new JMSException(
                "only Epona and Artemis can release delayed messages: run epona bridge until they are due");
    }

    /** Whether the broker is known to ignore or reject a delivery delay. */
    default boolean lacksDeliveryDelay() {
        return false;
    }

    /**
     * The property of an application by which a destination drops duplicates, or {@link #UNKNOWN_ID_KEY} if it may be
     * any.
     */
    default Optional<String> findApplicationIdKey(DestinationName destination) throws JMSException {
        return Optional.empty();
    }

    /** Like {@link #findApplicationIdKey}, for the destinations to which this one's routes divert messages. */
    default Optional<String> findDivertedIdKey(DestinationName destination) throws JMSException {
        return Optional.empty();
    }

    /** Why a destination is known not to drop the messages that repeat a {@code JMS_Epona_DuplicateId}. */
    default Optional<String> findDuplicateDetectionProblem(DestinationName destination, int minWindow)
            throws JMSException {
        return Optional.of("only Epona checks the bridge's ids");
    }
}
