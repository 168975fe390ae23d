package io.epona.bridge.provider;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageEOFException;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** The client of ActiveMQ Classic. */
record ClassicProvider(ForeignClient client) implements ForeignProvider {
    private static final String QUEUE_ADVISORIES = "ActiveMQ.Advisory.Queue";

    /** The broker sends an advisory for each existing queue at once, but does not mark the last. */
    private static final long ADVISORY_IDLE_MS = 2_000;

    /** The default of the broker's {@code maxBrowsePageSize}. */
    private static final long DEFAULT_BROWSE_PAGE_SIZE = 400;

    ClassicProvider {
        try {
            for (Object factory : client.factories()) {
                // The client would dead-letter the messages that the bridge has held in six failures.
                Reflection.call(Reflection.call(factory, "getRedeliveryPolicy"), "setMaximumRedeliveries", -1);
            }
        } catch (JMSException e) {
            throw new IllegalArgumentException("connection factory cannot be configured: " + e.getMessage(), e);
        }
    }

    @Override
    public byte[] serializedObject(ObjectMessage message) throws JMSException {
        return ClassicBodies.content(message);
    }

    @Override
    public byte[] untypedBody(Message message, Session session) throws JMSException {
        return ClassicBodies.untyped(message);
    }

    @Override
    public boolean isTruncated(StreamMessage message, MessageEOFException end) throws JMSException {
        return ClassicBodies.isTruncation(end);
    }

    @Override
    public Map<String, Object> entries(MapMessage message) throws JMSException {
        Map<String, Object> entries = ForeignProvider.super.entries(message);
        entries.putAll(ClassicStrings.corrections(Reflection.call(message, "getContentMap")));
        return entries;
    }

    @Override
    public Map<String, Object> properties(Message message) throws JMSException {
        Map<String, Object> properties = ForeignProvider.super.properties(message);
        properties.putAll(ClassicStrings.corrections(Reflection.call(message, "getProperties")));
        return properties;
    }

    @Override
    public void setSerializedObject(ObjectMessage message, byte[] bytes) throws JMSException {
        ClassLoader loader = JavaxAdapter.unwrap(message).getClass().getClassLoader();
        Reflection.call(
                message,
                "setContent",
                client.<Object>withLoader(() -> loader.loadClass(ClientPackages.CLASSIC + "util.ByteSequence")
                        .getConstructor(byte[].class)
                        .newInstance(bytes)));
    }

    @Override
    public String enqueueId(Message message) throws JMSException {
        return Reflection.call(Reflection.call(message, "getMessageId"), "getBrokerSequenceId")
                .toString();
    }

    @Override
    public void changeProperties(Message message, Map<String, String> changes) throws JMSException {
        Reflection.call(message, "setReadOnlyProperties", false);
        // Any change has the client encode all properties again.
        for (Map.Entry<String, Object> correction : ClassicStrings.corrections(
                        Reflection.call(message, "getProperties"))
                .entrySet()) {
            message.setObjectProperty(correction.getKey(), correction.getValue());
        }
        for (Map.Entry<String, String> change : changes.entrySet()) {
            if (change.getValue() == null) {
                Reflection.call(message, "removeProperty", change.getKey());
            } else {
                message.setStringProperty(change.getKey(), change.getValue());
            }
        }
    }

    /** A browser shows the messages that are in flight. */
    @Override
    public OptionalLong hiddenCount(String queue) throws JMSException {
        return ClassicScheduler.count(client, queue);
    }

    @Override
    public long browseLimit() {
        return DEFAULT_BROWSE_PAGE_SIZE;
    }

    @Override
    public boolean lacksDeliveryDelay() {
        return true;
    }

    @Override
    public List<String> queues() throws JMSException {
        Set<String> names = new TreeSet<>();
        try (Connection connection = client.connection(false)) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageConsumer advisories = session.createConsumer(session.createTopic(QUEUE_ADVISORIES));
            for (Message each = advisories.receive(ADVISORY_IDLE_MS);
                    each != null;
                    each = advisories.receive(ADVISORY_IDLE_MS)) {
                Object info = Reflection.call(each, "getDataStructure");
                if ((Boolean) Reflection.call(info, "isAddOperation")) {
                    names.add(((Queue) JavaxAdapter.toJakarta(Reflection.call(info, "getDestination"))).getQueueName());
                }
            }
        }
        return List.copyOf(names);
    }
}
