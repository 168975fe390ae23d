package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Full;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Backpressure on a producer of non-persistent messages to a topic with subscribers. */
@Full
class PaceTest extends JmsTest {
    private static final int COUNT = 10_000;
    private static final int SUBSCRIBERS = 3;

    /** Sends messages of 1 KiB to the topic; throws if the broker has no room in time. */
    private void publish() throws Exception {
        try (Connection connection = connect()) {
            Session session = connection.createSession();
            MessageProducer producer = session.createProducer(session.createTopic("news"));
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(new byte[1024]);
            for (int i = 0; i < COUNT; i++) {
                producer.send(message);
            }
        }
    }

    private static MessageConsumer subscribe(Session session) throws JMSException {
        return session.createConsumer(session.createTopic("news"));
    }

    /** Subscribes with a listener that is slow to process each message. */
    private static CountDownLatch follow(Connection connection, int count) throws JMSException {
        CountDownLatch missing = new CountDownLatch(count);
        subscribe(connection.createSession()).setMessageListener(_ -> {
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(50));
            missing.countDown();
        });
        return missing;
    }

    private static void awaitAll(CountDownLatch missing) throws InterruptedException {
        assertTrue(missing.await(TIMEOUT_MS, TimeUnit.MILLISECONDS), "missing=" + missing.getCount());
    }

    @Test
    void shouldThrottleToTheRateOfActiveSubscribers() throws Exception {
        try (Connection connection = connect();
                EponaAdmin admin = EponaAdmin.connect(uri())) {
            for (int i = 0; i < SUBSCRIBERS; i++) {
                follow(connection, 1);
            }

            // It takes a moment to measure the subscribers' rate.
            long startNs = System.nanoTime();
            while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(1)) {
                publish();
            }

            long waiting = admin.topic("news").messages();
            assertTrue(waiting < SUBSCRIBERS * COUNT / 2, "waiting=" + waiting);
        }
    }

    @Test
    void shouldIgnoreAStoppedSubscriber() throws Exception {
        try (Connection connection = connect();
                EponaAdmin admin = EponaAdmin.connect(uri())) {
            MessageConsumer stopped = subscribe(connection.createSession());
            CountDownLatch missing = follow(connection, COUNT);

            publish();

            awaitAll(missing);
            assertTrue(admin.topic("news").messages() >= COUNT);
            for (int i = 0; i < COUNT; i++) {
                assertNotNull(stopped.receive(TIMEOUT_MS), "message=" + i);
            }
        }
    }

    @Test
    void shouldNotWaitForMessagesHeldInATransaction() throws Exception {
        try (Connection connection = connect()) {
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer consumer = subscribe(session);
            CountDownLatch missing = follow(connection, COUNT);

            publish();

            int count = 0;
            while (count < COUNT && consumer.receive(TIMEOUT_MS) != null) {
                if (++count % (COUNT / 2) == 0) {
                    session.commit();
                }
            }
            assertEquals(COUNT, count);
            awaitAll(missing);
        }
    }
}
