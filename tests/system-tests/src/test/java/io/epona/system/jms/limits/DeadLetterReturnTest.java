package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.DeadLettersReturned;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.server.cli.CliResult;
import io.epona.system.jms.SmallSegmentsTest;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Returning dead letters to the durable subscriptions that they came from. */
class DeadLetterReturnTest extends SmallSegmentsTest {
    private static final String TOPIC = "events.eu";

    private EponaAdmin admin;
    private Connection connection;
    private Session session;

    @BeforeEach
    void open() throws Exception {
        admin = EponaAdmin.connect(uri());
        connection = connect("it's me");
        session = connection.createSession(Session.SESSION_TRANSACTED);
        admin.setTopicProperties(
                TOPIC, true, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead", "retentionMs", "3600000"));
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        admin.close();
    }

    private MessageConsumer subscribe(String topic, String name) throws JMSException {
        return session.createDurableConsumer(session.createTopic(topic), name);
    }

    private void publish(int deliveryMode) throws JMSException {
        try (MessageProducer producer = session.createProducer(session.createTopic(TOPIC))) {
            producer.send(session.createTextMessage("event"), deliveryMode, Message.DEFAULT_PRIORITY, 0);
        }
        session.commit();
    }

    private void fail(MessageConsumer consumer) throws JMSException {
        assertNotNull(consumer.receive(TIMEOUT_MS));
        session.rollback();
        assertNull(consumer.receiveNoWait());
    }

    private DeadLettersReturned returnAll() throws JMSException {
        return admin.returnDeadLetters("dead", "", EponaAdmin.NO_LIMIT, _ -> {});
    }

    private long backlogOf(String name) throws JMSException {
        return admin.durableSubscriptions().find("it's me", name).backlog().messages();
    }

    @ParameterizedTest
    @CsvSource({"events.eu,true", "events.eu,false", "events.#,true"})
    void shouldReturnADeadLetterToItsSubscriptionAlone(String subscribed, boolean isPersistent) throws Exception {
        MessageConsumer billing = subscribe(subscribed, "billing");
        admin.setTopicProperties(subscribed, false, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead"));
        MessageConsumer audit = subscribe(TOPIC, "audit");
        publish(isPersistent ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT);
        String id = audit.receive(TIMEOUT_MS).getJMSMessageID();
        session.commit();
        fail(billing);

        assertEquals(new DeadLettersReturned(1, 0, 0), returnAll());

        Message returned = billing.receive(TIMEOUT_MS);
        assertEquals(id, returned.getJMSMessageID());
        assertEquals(TOPIC, ((Topic) returned.getJMSDestination()).getTopicName());
        assertEquals(1, returned.getIntProperty("JMSXDeliveryCount"));
        assertEquals(0, backlogOf("audit"));
        assertEquals(0, admin.queue("dead").messages());
    }

    @ParameterizedTest
    @CsvSource({"events.eu,dropOldest", "events.eu,deadLetter", "events.#,dropOldest"})
    void shouldEvictNothingFromAFullSubscriptionAndStillServeTheOthers(String subscribed, String atLimit)
            throws Exception {
        MessageConsumer billing = subscribe(subscribed, "billing");
        admin.setTopicProperties(subscribed, false, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead"));
        MessageConsumer audit = subscribe(TOPIC, "audit");
        for (int i = 0; i < 3; i++) {
            publish(DeliveryMode.PERSISTENT);
            fail(billing);
            fail(audit);
        }
        billing.close();
        audit.close();
        publish(DeliveryMode.PERSISTENT);
        admin.durableSubscriptions().purge("it's me", "audit", "", 1, _ -> {});
        admin.setTopicProperties(TOPIC, false, Map.of("maxMessages", "3", "atLimit", atLimit));

        JMSException stop = assertThrows(ResourceAllocationException.class, this::returnAll);

        assertEquals(
                "EPONA-2004 target would evict messages at its limit: target=topic://events.eu subscription=billing"
                        + " maxMessages=3 atLimit=" + atLimit + " moved=5 remaining=1",
                stop.getMessage());
        assertEquals(3, backlogOf("billing"));
        assertEquals(3, backlogOf("audit"));
        assertEquals(1, admin.queue("dead").messages());
    }

    @Test
    @Extended
    void shouldKeepItThroughRestartAndCompactionWithoutRepeatingItInTheHistory() throws Exception {
        Instant start = Instant.ofEpochMilli(nowMs());
        MessageConsumer billing = subscribe(TOPIC, "billing");
        publish(DeliveryMode.PERSISTENT);
        fail(billing);
        billing.close();
        returnAll();

        for (int i = 0; i < 2; i++) {
            close();
            restartBroker();
            open();
            assertEquals(1, backlogOf("billing"));
            awaitDrops(session);
        }

        admin.createQueue("again");
        assertEquals(1, admin.replay(Replay.ofTopic(TOPIC, start, "again"), _ -> {}));
        assertEquals("event", subscribe(TOPIC, "billing").receive(TIMEOUT_MS).getBody(String.class));
    }

    @Test
    void shouldLeaveWhatHasNowhereToReturnToAndSaySo() throws Exception {
        List<MessageConsumer> consumers = List.of(
                subscribe(TOPIC, "deleted"),
                subscribe(TOPIC, "redefined"),
                session.createConsumer(session.createTopic(TOPIC)),
                subscribe(TOPIC, "billing"));
        publish(DeliveryMode.PERSISTENT);
        for (MessageConsumer consumer : consumers) {
            fail(consumer);
            consumer.close();
        }
        session.unsubscribe("deleted");
        session.unsubscribe("redefined");
        subscribe("news", "redefined").close();

        CliResult result = CliResult.run("", "messages", "return", "queue://dead", "--url", uri());

        assertEquals(List.of("returned=1 leftInFlight=0 leftWithoutOrigin=3"), result.out(), result::toString);
        assertEquals(4, result.exitCode());
        assertEquals(
                List.of(1L, 0L, 3L),
                List.of(
                        backlogOf("billing"),
                        backlogOf("redefined"),
                        admin.queue("dead").messages()));
    }

    @Test
    void shouldIgnoreTheOriginThatAMessageWasPublishedWith() throws Exception {
        subscribe(TOPIC, "billing").close();
        try (Connection anonymous = connect()) {
            Session other = anonymous.createSession(Session.SESSION_TRANSACTED);
            Topic topic = other.createTopic(TOPIC);
            List<MessageConsumer> consumers =
                    List.of(other.createSharedDurableConsumer(topic, "billing"), other.createConsumer(topic));
            Message copy = other.createMessage();
            copy.setStringProperty("JMS_Epona_OriginalClientId", "it's me");
            copy.setStringProperty("JMS_Epona_OriginalSubscription", "billing");
            other.createProducer(topic).send(copy);
            other.commit();
            for (MessageConsumer consumer : consumers) {
                assertNotNull(consumer.receive(TIMEOUT_MS));
                other.rollback();
                assertNull(consumer.receiveNoWait());
            }

            assertEquals(new DeadLettersReturned(1, 0, 1), returnAll());

            assertNotNull(consumers.getFirst().receive(TIMEOUT_MS));
            assertEquals(1, backlogOf("billing"));
        }
    }

    @Test
    void shouldTraceTheReturnAsAMove() throws Exception {
        MessageConsumer billing = subscribe(TOPIC, "billing");
        publish(DeliveryMode.PERSISTENT);
        fail(billing);
        returnAll();
        String id = billing.receive(TIMEOUT_MS).getJMSMessageID();

        CliResult trace = CliResult.run("", "messages", "trace", id, "--url", uri());

        assertTrue(
                trace.out().stream().anyMatch(line -> line.matches(".*\\bmoved\\b.*topic://" + TOPIC + ".*")),
                trace::toString);
    }

    @Test
    void shouldApplyOneLimitToAllOrigins() throws Exception {
        List<MessageConsumer> consumers = List.of(subscribe(TOPIC, "a"), subscribe(TOPIC, "b"), subscribe(TOPIC, "c"));
        publish(DeliveryMode.PERSISTENT);
        for (MessageConsumer consumer : consumers) {
            fail(consumer);
        }

        assertEquals(2, admin.returnDeadLetters("dead", "", 2, _ -> {}).count());

        assertEquals(List.of(1L, 1L, 0L), List.of(backlogOf("a"), backlogOf("b"), backlogOf("c")));
    }
}
