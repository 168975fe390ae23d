package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.SimulatedReaders;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A backlog that is only on a slow disk delays those who read it, and nobody else. */
class ColdBacklogTest {
    private static final int COUNT = 300;
    private static final long TIME_TO_LIVE_MS = 60_000;
    private static final List<Integer> ALL = IntStream.range(0, COUNT).boxed().toList();

    private final DeliveryFixture world = new DeliveryFixture();
    private final SimulatedReaders disk = world.broker().readers();

    enum Reader {
        CONSUMER,
        SELECTOR,
        INDEXED_SELECTOR,
        BROWSER,
        SELECTIVE_BROWSER
    }

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldServeOthersWhileAReadHangsAndThenFindAllInOrder(Reader reader) {
        world.run(() -> {
            fill(0);
            List<Integer> found = new ArrayList<>();
            Coroutine thread = Coroutine.start(world.process(), "reader", () -> read(reader, found));

            assertOthersAreServed();
            assertEquals(List.of(), found);
            disk.hold(false);
            while (!thread.isOver()) {
                pass(100);
            }

            assertEquals(ALL, found);
        });
    }

    @Test
    void shouldKeepOtherDeadlinesWhileExpiredMessagesAreReadAndMoveThemInOrder() {
        world.run(() -> {
            world.set(Jobs.NAME, "expiryQueue", "expired");
            fill(TIME_TO_LIVE_MS);
            pass(TIME_TO_LIVE_MS);

            assertOthersAreServed();
            assertEquals(List.of(), world.broker().audit());
            disk.hold(false);
            Jobs.awaitEmpty(world);

            List<Integer> found = new ArrayList<>();
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            poll(session.createConsumer(session.createQueue("expired")), found);
            assertEquals(ALL, found);
        });
    }

    @Test
    void shouldKeepADeadLetterWhoseSubscriptionEndsWithItsConsumer() {
        world.run(() -> {
            world.admin().setTopicProperties("news", true, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead"));
            try (Connection connection = world.connection(world.process(), "")) {
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                Topic topic = session.createTopic("news");
                // With a durable subscription, the message is in the journal for both.
                session.createSharedDurableConsumer(topic, "durable").close();
                MessageConsumer consumer = session.createConsumer(topic);
                session.createProducer(topic).send(session.createTextMessage("7"));
                session.commit();
                assertNotNull(consumer.receive(1_000));
                // Other messages displace it from the tail's buffers and the read cache.
                send(0);
                send(0);
                read(Reader.BROWSER, new ArrayList<>());
                disk.hold(true);
                session.rollback();
            }
            disk.hold(false);

            assertEquals(List.of(7), Jobs.takeAll(world, "dead"));
        });
    }

    @Test
    void shouldSurviveAPurgeDuringARead() {
        world.run(() -> {
            fill(0);
            // A purge needs the queue's pages. This walk loads them, but none of the messages.
            disk.hold(false);
            world.admin().delayed(Jobs.NAME).cancel("", COUNT, _ -> {});
            disk.hold(true);
            MessageConsumer consumer = Jobs.open(world, "");
            assertNull(consumer.receive(1_000));

            world.admin().purge(Jobs.NAME, "", COUNT, _ -> {});
            Jobs.send(world, COUNT, 1, 0);
            disk.hold(false);

            List<Integer> found = new ArrayList<>();
            poll(consumer, found);
            assertEquals(List.of(COUNT), found);
        });
    }

    @Test
    void shouldBrowsePastDelayedMessagesWithoutReadingThem() {
        world.run(() -> {
            try (Session session = world.session(Session.AUTO_ACKNOWLEDGE, "")) {
                MessageProducer producer = session.createProducer(session.createQueue(Jobs.NAME));
                producer.setDeliveryDelay(3_600_000);
                producer.send(session.createMessage());
            }
            disk.hold(true);
            world.restartBroker();

            List<Integer> found = new ArrayList<>();
            read(Reader.BROWSER, found);

            assertEquals(List.of(), found);
            disk.hold(false);
        });
    }

    /** Leaves a broker that has none of the messages in memory, and whose reads hang. */
    private void fill(long timeToLiveMs) throws JMSException {
        send(timeToLiveMs);
        disk.delay(world.scheduler().random().nextLong(), 20);
        disk.hold(true);
        world.restartBroker();
    }

    private void send(long timeToLiveMs) throws JMSException {
        try (Session session = world.session(Session.SESSION_TRANSACTED, "")) {
            MessageProducer producer = session.createProducer(session.createQueue(Jobs.NAME));
            producer.setTimeToLive(timeToLiveMs);
            for (int number : ALL) {
                Message message = session.createTextMessage("x".repeat(1_000));
                message.setIntProperty("number", number);
                message.setStringProperty("kind", "job");
                producer.send(message);
                if (number % 10 == 9) {
                    session.commit();
                }
            }
        }
    }

    private void read(Reader reader, List<Integer> found) throws JMSException {
        Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
        String selector = reader == Reader.CONSUMER || reader == Reader.BROWSER ? null : "kind = 'job'";
        if (reader == Reader.BROWSER || reader == Reader.SELECTIVE_BROWSER) {
            Enumeration<?> messages = session.createBrowser(session.createQueue(Jobs.NAME), selector)
                    .getEnumeration();
            while (messages.hasMoreElements()) {
                found.add(((Message) messages.nextElement()).getIntProperty("number"));
            }
            return;
        } else if (reader == Reader.INDEXED_SELECTOR) {
            session.createConsumer(session.createQueue(Jobs.NAME), "kind = 'other'");
        }
        poll(session.createConsumer(session.createQueue(Jobs.NAME), selector), found);
    }

    private static void poll(MessageConsumer consumer, List<Integer> found) throws JMSException {
        for (Message next = consumer.receiveNoWait(); next != null; next = consumer.receiveNoWait()) {
            found.add(next.getIntProperty("number"));
        }
    }

    /** The message has a delay, so that it needs the timer that also expires messages. */
    private void assertOthersAreServed() throws JMSException {
        pass(200);
        assertTrue(disk.heldCount() > 0);
        Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
        MessageProducer producer = session.createProducer(session.createQueue("bystander"));
        producer.setDeliveryDelay(100);
        producer.send(session.createMessage());
        assertNotNull(session.createConsumer(session.createQueue("bystander")).receive(1_000));
    }
}
