package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.system.jms.SmallSegmentsTest;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Finds messages in the log, and follows them. */
class SearchTest extends SmallSegmentsTest {
    private static final int TRANSACTION_MEMORY = 2_000;
    private static final int MANY = 3_000;

    private EponaAdmin admin;
    private Connection connection;
    private Session session;
    private Queue orders;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).limits(Limits.defaults().withTransaction(TRANSACTION_MEMORY));
    }

    @BeforeEach
    void open() throws Exception {
        admin = EponaAdmin.connect(uri());
        connection = connect();
        session = connection.createSession(Session.SESSION_TRANSACTED);
        orders = session.createQueue("orders");
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        admin.close();
    }

    private List<String> send(int count) throws JMSException {
        List<String> ids = new ArrayList<>();
        try (MessageProducer producer = session.createProducer(orders)) {
            for (int i = 0; i < count; i++) {
                Message message = session.createTextMessage("order " + i);
                message.setIntProperty("index", i);
                producer.send(message);
                ids.add(message.getJMSMessageID());
            }
        }
        session.commit();
        return ids;
    }

    private List<Map<String, Object>> rows(String report, String about) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.forEachRow(report, about, rows::add);
        return rows;
    }

    private List<Object> find(String column, String about) throws JMSException {
        return rows("pastMessages", about).stream().map(row -> row.get(column)).toList();
    }

    private List<String> trace(String id) throws JMSException {
        return rows("messageTrace", id).stream()
                .map(row -> row.get("event") + " " + row.get("destination"))
                .toList();
    }

    /** The reasons why the message left its queues. */
    private List<String> reasons(String id) throws JMSException {
        return rows("messageTrace", id).stream()
                .filter(row -> row.get("event").equals("left"))
                .map(row -> row.get("detail").toString())
                .toList();
    }

    private void receive(Queue queue) throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(queue)) {
            assertNotNull(consumer.receive(TIMEOUT_MS));
        }
    }

    @Test
    void shouldFindQueuedAndConsumedMessages() throws Exception {
        List<String> ids = send(3);
        receive(orders);
        session.commit();
        receive(orders);

        assertEquals(List.of("gone", "inFlight", "waiting"), find("state", "queue://orders 0 0 "));
        assertEquals(List.of(ids.get(1)), find("messageId", "* 0 0 index = 1"));
        assertEquals(List.of("queue://orders"), find("destination", "* 0 0 JMSMessageID = '" + ids.get(2) + "'"));
        assertEquals(List.of(), find("messageId", "topic://orders 0 0 "));
        assertEquals(List.of(), find("messageId", "* 0 " + (nowMs() - 3_600_000) + " "));
        assertEquals(List.of(), find("messageId", "* " + (nowMs() + 3_600_000) + " 0 "));
        JMSException e = assertThrows(JMSException.class, () -> find("messageId", "orders"));
        assertTrue(e.getMessage().contains("expected a destination or *"), e.getMessage());
    }

    @Test
    void shouldFindAmongMany() throws Exception {
        send(MANY);
        restartAll();

        assertEquals(MANY, find("messageId", "* 0 0 ").size());
        assertEquals(List.of("waiting"), find("state", "* 0 0 index = " + (MANY - 1)));
    }

    private void restartAll() throws Exception {
        close();
        restartBroker();
        open();
    }

    @Test
    void shouldReportWhatIsStored() throws Exception {
        List<String> ids = send(2);
        receive(orders);
        session.commit();
        Message lost = session.createMessage();
        session.createProducer(orders).send(lost);
        session.rollback();

        assertTrue(EponaJms.isStored(connection, ids.get(0)), "consumed");
        assertTrue(EponaJms.isStored(connection, ids.get(1)), "waiting");
        assertFalse(EponaJms.isStored(connection, lost.getJMSMessageID()), "rolled back");
        assertThrows(JMSException.class, () -> EponaJms.isStored(connection, (String) null));
        restartAll();
        assertTrue(EponaJms.isStored(connection, ids.get(0)));
    }

    @Test
    void shouldTraceAMessage() throws Exception {
        admin.setQueueProperties(
                "orders", true, Map.of("maxDeliveries", "2", "deadLetterQueue", "dead", "retentionMs", "3600000"));
        String id = send(1).getFirst();
        receive(orders);
        session.rollback();
        receive(orders);
        session.rollback();
        receive(session.createQueue("dead"));
        session.commit();
        admin.replay(Replay.ofQueue("orders", Instant.ofEpochMilli(nowMs() - 1_000)), _ -> {});

        List<String> events = List.of(
                "stored queue://orders",
                "delivered queue://orders",
                "returned queue://orders",
                "delivered queue://orders",
                "deadLettered queue://dead",
                "left queue://orders",
                "delivered queue://dead",
                "left queue://dead",
                "replayed queue://orders");
        assertEquals(events, trace(id));
        assertEquals(List.of("maxDeliveries", "acknowledged"), reasons(id));
        restartAll();
        assertEquals(
                events.stream().filter(event -> !event.startsWith("delivered")).toList(), trace(id));
        assertTrue(
                reasons(id).getFirst().endsWith("the delivery trace is no longer available"),
                reasons(id).getFirst());
        assertEquals(List.of(), trace("ID:unknown"));
    }

    @Test
    void shouldTellMovesAndReplaysFromTheDeadLetteringThatTheyCarryOn() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead"));
        admin.setQueueProperties("dead", true, Map.of("retentionMs", "3600000"));
        admin.createQueue("again");
        Replay replay = new Replay(true, "dead", Instant.ofEpochMilli(nowMs()), null, "", "again");
        String id = send(1).getFirst();
        receive(orders);
        session.rollback();
        admin.move("dead", "orders", "", EponaAdmin.NO_LIMIT, _ -> {});
        admin.replay(replay, _ -> {});
        admin.replay(replay, _ -> {});
        admin.move("again", "dead", "", 1, _ -> {});
        receive(orders);
        session.rollback();
        restartAll();

        assertEquals(
                List.of(
                        "stored queue://orders",
                        "deadLettered queue://dead",
                        "moved queue://orders",
                        "replayed queue://again",
                        "replayed queue://again",
                        "moved queue://dead",
                        "deadLettered queue://dead"),
                trace(id).stream().filter(event -> !event.startsWith("left")).toList());
    }

    @Test
    void shouldNameTheSubscriptionFromWhichAMessageWasPurged() throws Exception {
        Topic topic = session.createTopic("world news");
        session.createSharedDurableConsumer(topic, "night desk").close();
        Message message = session.createMessage();
        session.createProducer(topic).send(message);
        session.commit();
        admin.durableSubscriptions().purge("", "night desk", "", EponaAdmin.NO_LIMIT, _ -> {});

        Map<String, Object> left =
                rows("messageTrace", message.getJMSMessageID()).get(1);

        assertEquals("topic://world news night desk", left.get("destination"));
        assertEquals("night desk", left.get("subscription"));
        assertEquals("removed", left.get("detail"));
    }

    @Test
    void shouldTraceAMessageOfALargeTransaction() throws Exception {
        List<String> ids = send(MANY);
        receive(orders);
        session.commit();

        assertEquals(
                List.of(
                        "sent queue://orders",
                        "stored queue://orders",
                        "delivered queue://orders",
                        "left queue://orders"),
                trace(ids.getFirst()));
    }

    @Test
    void shouldReportWhoReceivedAMessage() throws Exception {
        admin.setQueueProperties("quiet", true, Map.of("trace", "off"));
        String known;
        String unknown;
        try (Connection shop = connect("shop")) {
            Session ofShop = shop.createSession();
            Queue quiet = ofShop.createQueue("quiet");
            known = exchange(ofShop, orders);
            unknown = exchange(ofShop, quiet);
        }

        Map<String, Object> delivered = rows("messageTrace", known).get(1);
        assertEquals("delivered", delivered.get("event"));
        String consumer = delivered.get("detail").toString();
        assertTrue(consumer.matches("address=127\\.0\\.0\\.1:\\d+ clientId=shop .*connection=\\w+"), consumer);
        assertEquals(List.of("stored queue://quiet", "left queue://quiet"), trace(unknown));
        String hint = reasons(unknown).get(0);
        assertTrue(hint.endsWith("epona destinations set queue://quiet trace=on"), hint);
    }

    private static String exchange(Session session, Queue queue) throws JMSException {
        Message message = session.createMessage();
        session.createProducer(queue).send(message);
        try (MessageConsumer consumer = session.createConsumer(queue)) {
            assertNotNull(consumer.receive(TIMEOUT_MS));
        }
        return message.getJMSMessageID();
    }

    @Test
    void shouldReportWhyAMessageLeft() throws Exception {
        List<String> ids = send(2);
        admin.setQueueProperties("others", true, Map.of("trace", "on"));
        admin.purge("orders", "index = 0", MANY, _ -> {});
        admin.move("orders", "others", "index = 1", MANY, _ -> {});

        assertEquals(List.of("removed"), reasons(ids.get(0)));
        assertEquals(List.of("moved"), reasons(ids.get(1)));
        assertEquals(
                List.of("stored queue://orders", "moved queue://others", "left queue://orders"), trace(ids.get(1)));
    }
}
