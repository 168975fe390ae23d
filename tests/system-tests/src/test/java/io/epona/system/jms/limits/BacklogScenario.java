package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.JmsTest;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * A broker, an administrator and a transacted session. A message's text is its key, one letter, followed by anything.
 */
abstract class BacklogScenario extends JmsTest {
    static final long HOUR_MS = 3_600_000;

    EponaAdmin admin;
    Connection connection;
    Session session;

    @BeforeEach
    void open() throws Exception {
        admin = EponaAdmin.connect(uri());
        connection = connect();
        session = connection.createSession(Session.SESSION_TRANSACTED);
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        admin.close();
    }

    void restart() throws Exception {
        close();
        restartBroker();
        open();
    }

    /** @param properties each as {@code key=value} */
    Queue queue(String name, String... properties) throws JMSException {
        admin.setQueueProperties(name, true, parse(properties));
        return session.createQueue(name);
    }

    Topic topic(String name, String... properties) throws JMSException {
        admin.setTopicProperties(name, true, parse(properties));
        return session.createTopic(name);
    }

    private static Map<String, String> parse(String... properties) {
        Map<String, String> parsed = new HashMap<>();
        for (String property : properties) {
            parsed.put(property.split("=", 2)[0], property.split("=", 2)[1]);
        }
        return parsed;
    }

    static Message message(Session from, String text) throws JMSException {
        Message message = from.createTextMessage(text);
        message.setStringProperty("key", text.substring(0, 1));
        return message;
    }

    /** The texts of a prefix with each number of a range, both ends included. */
    static List<String> numbered(String prefix, int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(i -> prefix + i).toList();
    }

    void send(Destination destination, String... texts) throws JMSException {
        send(destination, 0, List.of(texts));
    }

    /** Sends in one transaction; a text that ends in {@code !} with a high priority. */
    void send(Destination destination, long delayMs, List<String> texts) throws JMSException {
        try (MessageProducer producer = session.createProducer(destination)) {
            producer.setDeliveryDelay(delayMs);
            for (String text : texts) {
                producer.setPriority(text.endsWith("!") ? 9 : 4);
                producer.send(message(session, text));
            }
        }
        session.commit();
    }

    /** Sends two messages, of which the first becomes due after the second has arrived. */
    void sendOvertaken(Destination destination, String delayed, String overtaking) throws JMSException {
        Message message = message(session, delayed);
        try (MessageProducer producer = session.createProducer(destination)) {
            producer.setDeliveryDelay(500);
            producer.send(message);
        }
        send(destination, overtaking);
        assumeTrue(nowMs() < message.getJMSDeliveryTime(), "the commit took longer than the delay");
    }

    static String receive(MessageConsumer consumer) throws JMSException {
        Message message = consumer.receive(TIMEOUT_MS);
        assertNotNull(message, "no message came in time");
        return message.getBody(String.class);
    }

    /** Receives all available messages without committing. */
    static List<String> drain(MessageConsumer consumer) throws JMSException {
        List<String> texts = new ArrayList<>();
        for (Message message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
            texts.add(message.getBody(String.class));
        }
        return texts;
    }

    List<String> browse(String queue) throws JMSException {
        List<String> texts = new ArrayList<>();
        try (QueueBrowser browser = session.createBrowser(session.createQueue(queue))) {
            for (Enumeration<?> messages = browser.getEnumeration(); messages.hasMoreElements(); ) {
                texts.add(((Message) messages.nextElement()).getBody(String.class));
            }
        }
        return texts;
    }

    /** The message counts of all queues that have messages, by name. */
    Map<String, Long> depths() throws JMSException {
        return admin.destinations("#").stream()
                .filter(destination -> destination.isQueue() && destination.messages() > 0)
                .collect(Collectors.toMap(DestinationInfo::name, DestinationInfo::messages));
    }

    static <T> void awaitEquals(T expected, Callable<T> actual) throws Exception {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        for (T value = actual.call(); !expected.equals(value); value = actual.call()) {
            if (System.nanoTime() > endNs) {
                assertEquals(expected, value);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }
}
