package io.epona.bridge.provider;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The client of Apache Artemis. */
record ArtemisProvider(ForeignClient client) implements ForeignProvider {
    private static final String MANAGEMENT_QUEUE = "activemq.management";
    private static final long MANAGEMENT_TIMEOUT_MS = 30_000;

    private static final Pattern JSON_SPECIAL = Pattern.compile("[\"\\\\\\p{Cntrl}]");
    private static final Pattern INTERNAL_QUEUE =
            Pattern.compile("\\$.*|activemq\\..*|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    @Override
    public MessageFeed consume(Session session, DestinationName source, String subscription, String selector)
            throws JMSException {
        Object core = Reflection.call(session, "getCoreSession");
        Reflection.call(core, "stop");
        DestinationName located = source;
        if (!source.isTopic()) {
            checkSourceQueue(session, source.name());
            located = ArtemisQueues.locate(session, source.name()).orElse(source);
        }
        ArtemisQueues.checkNotPurged(session, located, subscription);
        ArtemisFeed feed = ArtemisFeed.of(located.consumer(session, subscription, selector), session);
        long[] unconvertible = findUnconvertible(feed);
        if (unconvertible.length > 0) {
            throw new UndeliverableMessageException(ArtemisScan.REASON, feed.queue(), feed.filter(), unconvertible);
        }
        Reflection.call(core, "start");
        return feed;
    }

    private long[] findUnconvertible(ArtemisFeed feed) {
        try {
            return new ArtemisScan(this, feed.queue(), feed.filter()).find();
        } catch (JMSException _) {
            // Most queues have none, so a flow must be able to run without the search.
            return new long[0];
        }
    }

    @Override
    public MessageFeed browse(Session session, DestinationName queue, String selector) throws JMSException {
        Optional<DestinationName> located = ArtemisQueues.locate(session, queue.name());
        if (located.isEmpty()) {
            return _ -> null;
        }
        ArtemisQueues.checkNotPurged(session, located.get(), null);
        return ArtemisFeed.of(session.createBrowser((Queue) located.get().in(session), selector), session);
    }

    @Override
    public List<String> findSkipped(MessageFeed browser) {
        return browser instanceof ArtemisFeed feed
                ? Collections.nCopies(findUnconvertible(feed).length, ArtemisScan.REASON)
                : List.of();
    }

    @Override
    public void checkSourceQueue(Session session, String queue) throws JMSException {
        ArtemisQueues.checkSource(session, queue);
    }

    @Override
    public boolean lacksQueue(Session session, String queue) throws JMSException {
        return ArtemisQueues.locate(session, queue).isEmpty();
    }

    @Override
    public MessageProducer producer(Session session, DestinationName destination) throws JMSException {
        MessageProducer producer = session.createProducer(destination.in(session));
        if (!destination.isTopic()) {
            ArtemisQueues.checkRouting(session, destination.name());
        }
        return producer;
    }

    @Override
    public Optional<String> findDiscardPolicy(Session session, String queue) throws JMSException {
        return ArtemisQueues.findDiscardPolicy(session, queue)
                .or(() -> dropsWhenFull(queue) ? Optional.of("its address-full-policy is DROP") : Optional.empty());
    }

    private boolean dropsWhenFull(String address) {
        try {
            return manage("broker", "getAddressSettingsAsJSON", "[" + quoted(address) + "]")
                    .toString()
                    .contains("\"addressFullMessagePolicy\":\"DROP\"");
        } catch (JMSException _) {
            // The user needs no permission to manage.
            return false;
        }
    }

    @Override
    public int parkUndeliverable(UndeliverableMessageException undeliverable, String queue) throws JMSException {
        long[] ids = undeliverable.enqueueIds().length > 0
                ? undeliverable.enqueueIds()
                : new ArtemisScan(this, undeliverable.queue(), undeliverable.filter()).find();
        int count = 0;
        for (long id : ids) {
            count += (Boolean) manageQueue(undeliverable.queue(), "moveMessage", id, queue) ? 1 : 0;
        }
        if (ids.length == 0) {
            throw new JMSException("the message was not found");
        }
        return count;
    }

    /** @param parameters strings and numbers */
    Object manageQueue(String queue, String operation, Object... parameters) throws JMSException {
        return manage(
                resourceOf(queue),
                operation,
                Stream.of(parameters)
                        .map(each -> each instanceof String text ? quoted(text) : each.toString())
                        .collect(Collectors.joining(",", "[", "]")));
    }

    /** As a JSON string. */
    private static String quoted(String text) {
        return '"'
                + JSON_SPECIAL
                        .matcher(text)
                        .replaceAll(match ->
                                "\\\\u%04x".formatted((int) match.group().charAt(0)))
                + '"';
    }

    @Override
    public byte[] untypedBody(Message message, Session session) throws JMSException {
        return ArtemisMessages.untypedBody(core(message));
    }

    @Override
    public Map<String, Object> properties(Message message) throws JMSException {
        return ArtemisMessages.properties(core(message));
    }

    /** The JMS method would reject some names, but knows where those of JMS are stored. */
    @Override
    public void setProperty(Message message, String name, Object value) throws JMSException {
        if (name.startsWith("JMSX")) {
            message.setObjectProperty(name, value);
        } else {
            Reflection.call(core(message), "putObjectProperty", name, value);
        }
    }

    @Override
    public String messageId(Message message) throws JMSException {
        return ArtemisMessages.messageId(message);
    }

    /** STOMP and core producers name an address, which is neither queue nor topic. */
    @Override
    public DestinationName nameOf(Destination replyTo) throws JMSException {
        return replyTo instanceof Queue || replyTo instanceof Topic
                ? DestinationName.of(replyTo)
                : DestinationName.queue((String) Reflection.call(replyTo, "getAddress"));
    }

    @Override
    public byte[] serializedObject(ObjectMessage message) throws JMSException {
        return (byte[]) Reflection.get(message, ArtemisMessages.OBJECT_FIELD);
    }

    @Override
    public void setSerializedObject(ObjectMessage message, byte[] bytes) throws JMSException {
        Reflection.set(message, ArtemisMessages.OBJECT_FIELD, bytes);
    }

    @Override
    public String enqueueId(Message message) throws JMSException {
        return Reflection.call(core(message), "getMessageID").toString();
    }

    private static Object core(Message message) throws JMSException {
        return Reflection.call(message, "getCoreMessage");
    }

    /** Other protocols' producers may have set properties that the JMS methods would reject. */
    @Override
    public void changeProperties(Message message, Map<String, String> changes) throws JMSException {
        Object core = core(message);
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
        } catch (JMSSecurityException _) {
            return OptionalLong.empty();
        } catch (JMSException e) {
            try (ProviderSession connection = connect(false, null)) {
                if (lacksQueue(connection.session(), queue)) {
                    return OptionalLong.of(0);
                }
            }
            throw e;
        }
    }

    /** Unlike a management request, the core client's query needs no permission. */
    @Override
    public OptionalLong depth(String queue) throws JMSException {
        try (Connection connection = client.connection(false)) {
            Object core = Reflection.call(connection.createSession(false, Session.AUTO_ACKNOWLEDGE), "getCoreSession");
            Object name = client.withLoader(() -> core.getClass()
                    .getClassLoader()
                    .loadClass(ClientPackages.ARTEMIS + "api.core.SimpleString")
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

    @Override
    public boolean defersAcknowledgements() {
        return true;
    }

    @Override
    public boolean keepsOpenBranchOnClose() {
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
            Object result = resultOf(core(reply));
            if (!reply.getBooleanProperty("_AMQ_OperationSucceeded")) {
                throw new JMSException("management request failed: operation=" + operation + " reason=" + result);
            }
            return result;
        }
    }

    private Object resultOf(Object reply) throws JMSException {
        ClassLoader loader = reply.getClass().getClassLoader();
        return client.withLoader(() -> loader.loadClass(ClientPackages.ARTEMIS + "api.core.management.ManagementHelper")
                .getMethod("getResult", loader.loadClass(ClientPackages.ARTEMIS + "api.core.ICoreMessage"))
                .invoke(null, reply));
    }
}
