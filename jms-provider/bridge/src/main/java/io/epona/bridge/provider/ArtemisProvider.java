package io.epona.bridge.provider;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The client of Apache Artemis. */
record ArtemisProvider(ForeignClient client) implements ForeignProvider {
    static final String PACKAGE = "org.apache.activemq.artemis.";

    private static final String MANAGEMENT_QUEUE = "activemq.management";
    private static final long MANAGEMENT_TIMEOUT_MS = 30_000;

    /** The field of an object message that holds the serialized object. */
    private static final String OBJECT_FIELD = "data";

    private static final Pattern INTERNAL_QUEUE =
            Pattern.compile("\\$.*|activemq\\..*|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    @Override
    public byte[] serializedObject(ObjectMessage message) throws JMSException {
        Object own = JavaxAdapter.unwrap(message);
        return client.withLoader(
                () -> (byte[]) Reflection.field(own, OBJECT_FIELD).get(own));
    }

    @Override
    public void setSerializedObject(ObjectMessage message, byte[] bytes) throws JMSException {
        Object own = JavaxAdapter.unwrap(message);
        try {
            Reflection.field(own, OBJECT_FIELD).set(own, bytes);
        } catch (ReflectiveOperationException e) {
            throw Reflection.failure(e);
        }
    }

    @Override
    public String enqueueId(Message message) throws JMSException {
        return Reflection.call(Reflection.call(message, "getCoreMessage"), "getMessageID")
                .toString();
    }

    /** Other protocols' producers may have set properties that the JMS methods would reject. */
    @Override
    public void changeProperties(Message message, Map<String, String> changes) throws JMSException {
        Object core = Reflection.call(message, "getCoreMessage");
        for (Map.Entry<String, String> change : changes.entrySet()) {
            if (change.getValue() == null) {
                Reflection.call(core, "removeProperty", change.getKey());
            } else {
                Reflection.call(core, "putStringProperty", change.getKey(), change.getValue());
            }
        }
    }

    @Override
    public List<String> queues() throws JMSException {
        Object[] names = (Object[]) manage("broker", "getQueueNames", "[\"ANYCAST\"]");
        return Stream.of(names)
                .map(Object::toString)
                .filter(INTERNAL_QUEUE.asMatchPredicate().negate())
                .toList();
    }

    @Override
    public OptionalLong hiddenCount(String queue) throws JMSException {
        try {
            return OptionalLong.of(((Number) manage(resourceOf(queue), "getScheduledCount", "[]")).longValue()
                    + ((Number) manage(resourceOf(queue), "getDeliveringCount", "[]")).longValue());
        } catch (JMSSecurityException e) {
            return OptionalLong.empty();
        }
    }

    /** Unlike a management request, the core client's query needs no permission. */
    @Override
    public OptionalLong depth(String queue) throws JMSException {
        try (Connection connection = client.connection(false)) {
            Object core = Reflection.call(connection.createSession(false, Session.AUTO_ACKNOWLEDGE), "getCoreSession");
            Object name = client.withLoader(() -> core.getClass()
                    .getClassLoader()
                    .loadClass(PACKAGE + "api.core.SimpleString")
                    .getConstructor(String.class)
                    .newInstance(queue));
            return OptionalLong.of(
                    (Long) Reflection.call(Reflection.call(core, "queueQuery", name), "getMessageCount"));
        }
    }

    @Override
    public boolean countsPreparedReceives() {
        return true;
    }

    /** The queue of a subscription is named {@code address::queue}, except in management. */
    private static String resourceOf(String queue) {
        return "queue." + queue.replaceFirst(".*::", "");
    }

    @Override
    public void releaseDelayed(String queue) throws JMSException {
        manage(resourceOf(queue), "deliverScheduledMessages", "[\"\"]");
    }

    /** @param parameters a JSON array */
    private Object manage(String resource, String operation, String parameters) throws JMSException {
        try (Connection connection = client.connection(false)) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            Queue replies = session.createTemporaryQueue();
            Message request = session.createTextMessage(parameters);
            request.setStringProperty("_AMQ_ResourceName", resource);
            request.setStringProperty("_AMQ_OperationName", operation);
            request.setJMSReplyTo(replies);
            session.createProducer(session.createQueue(MANAGEMENT_QUEUE))
                    .send(request, DeliveryMode.PERSISTENT, Message.DEFAULT_PRIORITY, 0);
            Message reply = session.createConsumer(replies).receive(MANAGEMENT_TIMEOUT_MS);
            if (reply == null) {
                throw new JMSException("management request timed out: operation=" + operation);
            }
            Object result = resultOf(Reflection.call(reply, "getCoreMessage"));
            if (!reply.getBooleanProperty("_AMQ_OperationSucceeded")) {
                throw new JMSException("management request failed: operation=" + operation + " reason=" + result);
            }
            return result;
        }
    }

    private Object resultOf(Object reply) throws JMSException {
        ClassLoader loader = reply.getClass().getClassLoader();
        return client.withLoader(() -> loader.loadClass(PACKAGE + "api.core.management.ManagementHelper")
                .getMethod("getResult", loader.loadClass(PACKAGE + "api.core.ICoreMessage"))
                .invoke(null, reply));
    }
}
