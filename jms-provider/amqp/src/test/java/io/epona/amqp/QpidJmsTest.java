package io.epona.amqp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.InvalidClientIDRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The main uses of the gateway through Qpid JMS, with Epona's own client at the other end. */
class QpidJmsTest {
    private static final long WAIT_MS = 30_000;

    private static EponaBroker broker;

    private JMSContext epona;
    private Queue queue;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBrokers.builder().dataDirectory(directory).start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void connect() {
        epona = TestBrokers.epona(broker).createContext();
        queue = epona.createQueue("q." + UUID.randomUUID());
    }

    @AfterEach
    void disconnect() {
        epona.close();
    }

    private static JMSContext amqp(String options, int mode) {
        return TestBrokers.qpid(broker, options).createContext(mode);
    }

    private static JMSContext amqp() {
        return amqp("", JMSContext.AUTO_ACKNOWLEDGE);
    }

    @Test
    @Extended
    void shouldKeepTheOrderOfManyMessagesInBothDirections() {
        int count = 3_000;
        try (JMSContext amqp = amqp("?jms.forceAsyncSend=true", JMSContext.AUTO_ACKNOWLEDGE)) {
            for (int i = 0; i < count; i++) {
                amqp.createProducer().send(queue, "m" + i);
            }
            JMSConsumer consumer = amqp.createConsumer(queue);
            for (int i = 0; i < count; i++) {
                assertEquals("m" + i, consumer.receiveBody(String.class, WAIT_MS));
            }
        }
        assertNull(epona.createConsumer(queue).receiveNoWait());
    }

    /** As Spring's JmsTemplate receives. Each consumer prefetches the whole queue. */
    @Test
    @Extended
    void shouldNotCountPrefetchedMessagesAsFailedWhenAConsumerIsClosed() throws Exception {
        int count = 24;
        for (int i = 0; i < count; i++) {
            epona.createProducer().send(queue, "m" + i);
        }
        for (int i = 0; i < count; i++) {
            try (JMSContext amqp = amqp()) {
                JMSConsumer consumer = amqp.createConsumer(queue);
                Message message = consumer.receive(WAIT_MS);
                assertEquals("m" + i, message.getBody(String.class));
                assertTrue(message.getIntProperty("JMSXDeliveryCount") <= 2, "at most marked as redelivered");
                if (i % 2 == 0) {
                    consumer.close();
                }
            }
        }
    }

    @Test
    @Extended
    void shouldDelayAMessageAtWhichAListenerKeepsThrowing() throws Exception {
        epona.createProducer().send(queue, "poison");
        try (JMSContext amqp = amqp();
                EponaAdmin admin = EponaAdmin.connect(broker.uri(), Login.OPERATOR.user(), Login.PASSWORD)) {
            amqp.createConsumer(queue).setMessageListener(_ -> {
                throw new IllegalStateException("listener fails");
            });
            assertTimeoutPreemptively(Duration.ofMillis(WAIT_MS), () -> {
                while (admin.queue(queue.getQueueName()).delayed() == 0) {
                    Thread.yield();
                }
            });
        }
        assertEquals("poison", epona.createConsumer(queue).receiveBody(String.class, WAIT_MS));
    }

    @Test
    @Extended
    void shouldNeitherDelayNorMarkWhatEachRollbackReleases() throws Exception {
        epona.createProducer().send(queue, "failing");
        epona.createProducer().setProperty("JMSXGroupID", "g").send(queue, "behind");
        try (JMSContext amqp = amqp("", JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = amqp.createConsumer(queue);
            for (int i = 0; i < 5; i++) {
                assertEquals("failing", consumer.receiveBody(String.class, WAIT_MS));
                amqp.rollback();
            }
            assertEquals("failing", consumer.receiveBody(String.class, WAIT_MS));
            assertFalse(consumer.receive(WAIT_MS).getJMSRedelivered());
        }
    }

    @Test
    void shouldCarryAMessageOfManyFrames() {
        byte[] body = new byte[5_000_000];
        new Random(1).nextBytes(body);
        try (JMSContext amqp = amqp()) {
            amqp.createProducer().send(queue, body);

            assertArrayEquals(body, amqp.createConsumer(queue).receiveBody(byte[].class, WAIT_MS));
        }
    }

    @Test
    void shouldCommitAReceiveAndASendTogetherAfterARollback() throws JMSException {
        Queue replies = epona.createQueue(queue.getQueueName() + ".replies");
        epona.createProducer().send(queue, "request");
        try (JMSContext amqp = amqp("", JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = amqp.createConsumer(queue);
            assertNotNull(consumer.receive(WAIT_MS));
            amqp.createProducer().send(replies, "rolled back");
            amqp.rollback();
            assertEquals(2, consumer.receive(WAIT_MS).getIntProperty("JMSXDeliveryCount"));
            amqp.createProducer().send(replies, "committed");
            amqp.commit();
        }

        assertEquals("committed", epona.createConsumer(replies).receiveBody(String.class, WAIT_MS));
        assertNull(epona.createConsumer(queue).receiveNoWait());
    }

    @Test
    void shouldKeepTheOrderOfPrefetchedMessagesAfterARollback() {
        int count = 30;
        for (int i = 0; i < count; i++) {
            epona.createProducer().send(queue, "m" + i);
        }
        try (JMSContext amqp = amqp("?jms.prefetchPolicy.all=10", JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = amqp.createConsumer(queue);
            for (int i = 0; i < count; i++) {
                assertEquals("m" + i, consumer.receiveBody(String.class, WAIT_MS));
                amqp.rollback();
                assertEquals("m" + i, consumer.receiveBody(String.class, WAIT_MS));
                amqp.commit();
            }
        }
    }

    @Test
    void shouldReplyToATemporaryQueue() throws JMSException {
        try (JMSContext amqp = amqp()) {
            TemporaryQueue replies = amqp.createTemporaryQueue();
            amqp.createProducer().setJMSReplyTo(replies).send(queue, "request");

            Message request = epona.createConsumer(queue).receive(WAIT_MS);
            epona.createProducer().send(request.getJMSReplyTo(), "reply");

            assertEquals("reply", amqp.createConsumer(replies).receiveBody(String.class, WAIT_MS));
        }
    }

    @Test
    void shouldBrowseWithASelector() throws JMSException {
        for (int i = 0; i < 600; i++) {
            epona.createProducer().setProperty("n", i).setDeliveryMode(1).send(queue, "m");
        }
        epona.createProducer().send(queue, "last");
        try (JMSContext amqp = amqp()) {
            Enumeration<?> messages = amqp.createBrowser(queue, "n >= 100").getEnumeration();

            assertEquals(500, Collections.list(messages).size());
        }
    }

    @Test
    void shouldShareADurableSubscriptionWithAJmsClient() {
        Topic topic = epona.createTopic("prices");
        try (JMSContext amqp = amqp()) {
            amqp.createSharedDurableConsumer(topic, "shared").close();
            amqp.createProducer().send(topic, "kept");
            try (JMSConsumer consumer = epona.createSharedDurableConsumer(topic, "shared")) {
                assertEquals("kept", consumer.receiveBody(String.class, WAIT_MS));
            }
            epona.createProducer().send(topic, "deleted");

            amqp.unsubscribe("shared");
        }

        assertNull(epona.createSharedDurableConsumer(topic, "shared").receiveNoWait());
    }

    @Test
    void shouldRejectAClientIdThatIsInUse() {
        try (JMSContext first = amqp();
                JMSContext second = amqp()) {
            first.setClientID("one");

            assertThrows(InvalidClientIDRuntimeException.class, () -> second.setClientID("one"));
        }
    }
}
