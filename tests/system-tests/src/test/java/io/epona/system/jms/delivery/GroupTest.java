package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.MessageGrouping;
import io.epona.broker.settings.NamePattern;
import io.epona.system.jms.JmsTest;
import io.epona.system.jms.TestServerSessionPool;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Messages with JMSXGroupID. */
class GroupTest extends JmsTest {
    private static final String FIRST = "JMS_Epona_FirstInGroup";

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        DeliveryPolicy slow = new DeliveryPolicy(2, 1_000, 1, 1_000, 0, "DLQ.*", "");
        DestinationSettings.Rule sticky = new DestinationSettings.Rule(NamePattern.of("sticky"), DeliveryPolicy.DEFAULT)
                .with(new MessageGrouping(true));
        return super.store(builder)
                .destinations(DestinationSettings.DEFAULT.with("slow.#", slow).with(sticky));
    }

    /** Each text begins with its group, or with a dash for none. */
    private static void send(Session session, MessageProducer producer, String... texts) throws JMSException {
        for (String text : texts) {
            Message message = session.createTextMessage(text);
            if (text.charAt(0) != '-') {
                message.setStringProperty("JMSXGroupID", text.substring(0, 1));
            }
            producer.send(message);
        }
    }

    private static List<String> receive(MessageConsumer consumer, int count) throws JMSException {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertNotNull(message, () -> "received=" + texts);
            texts.add(((TextMessage) message).getText());
        }
        return texts;
    }

    @Test
    void shouldGiveAGroupToOneConsumerUntilItIsSettled() throws Exception {
        try (Connection connection = connect();
                Session sending = connection.createSession();
                Session one = connection.createSession(Session.SESSION_TRANSACTED);
                Session two = connection.createSession(Session.SESSION_TRANSACTED)) {
            Queue queue = sending.createQueue("orders");
            MessageConsumer first = one.createConsumer(queue);
            send(sending, sending.createProducer(queue), "a1", "a2");
            assertEquals(List.of("a1"), receive(first, 1));
            MessageConsumer second = two.createConsumer(queue);
            send(sending, sending.createProducer(queue), "a3");

            assertNull(second.receiveNoWait());
            assertEquals(List.of("a2", "a3"), receive(first, 2), "one transaction may need them all");
            one.rollback();
            first.close();

            assertEquals(List.of("a1", "a2", "a3"), receive(second, 3));
            two.commit();
        }
    }

    @Test
    void shouldKeepAStickyGroupWithItsConsumerUntilThatCloses() throws Exception {
        try (Connection connection = connect();
                Session sending = connection.createSession();
                Session one = connection.createSession(Session.SESSION_TRANSACTED);
                Session two = connection.createSession()) {
            Queue queue = sending.createQueue("sticky");
            MessageConsumer first = one.createConsumer(queue);
            send(sending, sending.createProducer(queue), "a1", "a2");
            assertEquals(List.of("a1"), receive(first, 1));
            MessageConsumer second = two.createConsumer(queue);

            one.rollback();
            assertEquals(List.of("a1", "a2"), receive(first, 2));
            one.commit();
            send(sending, sending.createProducer(queue), "a3");
            assertNull(second.receiveNoWait());
            first.close();

            assertEquals(List.of("a3"), receive(second, 1));
        }
    }

    @Test
    void shouldBlockOnlyTheGroupOfADelayedMessage() throws Exception {
        try (Connection connection = connect();
                Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
            Queue queue = session.createQueue("slow.orders");
            MessageConsumer consumer = session.createConsumer(queue);
            send(session, session.createProducer(queue), "a1", "a2", "b1", "-1");
            session.commit();
            assertEquals(List.of("a1"), receive(consumer, 1));
            session.rollback();

            assertEquals(List.of("b1", "-1", "a1"), receive(consumer, 3));
            session.rollback();
            // It is dead-lettered after its second delivery, and its group continues.
            assertEquals(List.of("a2", "b1", "-1"), receive(consumer, 3));
            session.commit();
        }
    }

    @Test
    void shouldMarkTheFirstMessageOfAGroupAndNotItsCopies() throws Exception {
        try (Connection connection = connect();
                Session session = connection.createSession()) {
            Queue queue = session.createQueue("marked");
            MessageProducer producer = session.createProducer(queue);
            MessageConsumer consumer = session.createConsumer(queue);
            send(session, producer, "a1", "a2", "-1");
            Message first = consumer.receive(TIMEOUT_MS);
            assertTrue(first.getBooleanProperty(FIRST));
            assertFalse(consumer.receive(TIMEOUT_MS).propertyExists(FIRST));
            assertFalse(consumer.receive(TIMEOUT_MS).propertyExists(FIRST));

            Message last = session.createTextMessage("a3");
            last.setStringProperty("JMSXGroupID", "a");
            last.setIntProperty("JMSXGroupSeq", -1);
            producer.send(last);
            producer.send(first);

            assertFalse(consumer.receive(TIMEOUT_MS).propertyExists(FIRST));
            assertTrue(consumer.receive(TIMEOUT_MS).getBooleanProperty(FIRST), "the group was closed");
            producer.send(first);
            assertFalse(consumer.receive(TIMEOUT_MS).propertyExists(FIRST));
        }
    }

    @Test
    void shouldKeepGroupsTogetherInASharedSubscription() throws Exception {
        try (Connection connection = connect();
                Session sending = connection.createSession();
                Session one = connection.createSession(Session.SESSION_TRANSACTED);
                Session two = connection.createSession(Session.SESSION_TRANSACTED)) {
            Topic topic = sending.createTopic("news");
            MessageConsumer first = one.createSharedDurableConsumer(topic, "readers");
            MessageConsumer second = two.createSharedDurableConsumer(topic, "readers");
            send(sending, sending.createProducer(topic), "a1", "b1", "a2", "b2");

            List<String> a = receive(first, 2);
            List<String> b = receive(second, 2);

            assertEquals(a.get(0).charAt(0), a.get(1).charAt(0));
            assertEquals(b.get(0).charAt(0), b.get(1).charAt(0));
            assertFalse(a.equals(b));
        }
    }

    @Test
    void shouldNotLetTwoServerSessionsWorkOnOneGroup() throws Exception {
        Map<String, Boolean> busy = new ConcurrentHashMap<>();
        LinkedBlockingQueue<String> heard = new LinkedBlockingQueue<>();
        MessageListener listener = message -> {
            try {
                String group = message.getStringProperty("JMSXGroupID");
                String text = ((TextMessage) message).getText();
                heard.add(busy.putIfAbsent(group, true) == null ? text : "two at a time: " + text);
                TimeUnit.MILLISECONDS.sleep(1);
                busy.remove(group);
            } catch (JMSException | InterruptedException e) {
                heard.add(e.toString());
            }
        };
        try (Connection connection = connect();
                Session sending = connection.createSession();
                Session one = connection.createSession();
                Session two = connection.createSession();
                TestServerSessionPool pool = new TestServerSessionPool(one, two)) {
            one.setMessageListener(listener);
            two.setMessageListener(listener);
            Queue queue = sending.createQueue("served");
            connection.createConnectionConsumer(queue, null, pool, 5);
            List<String> sent = new ArrayList<>();
            for (int i = 10; i < 60; i++) {
                sent.add((i % 2 == 0 ? "a" : "b") + i);
            }
            send(sending, sending.createProducer(queue), sent.toArray(new String[0]));

            List<String> received = new ArrayList<>();
            for (int i = 0; i < sent.size(); i++) {
                received.add(heard.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            }
            for (String group : List.of("a", "b")) {
                assertEquals(
                        sent.stream().filter(text -> text.startsWith(group)).toList(),
                        received.stream().filter(text -> text.startsWith(group)).toList());
            }
        }
    }
}
