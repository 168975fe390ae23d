package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.JmsTest;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Listing, rescheduling and cancelling delayed messages. */
class RescheduleTest extends JmsTest {
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private EponaAdmin admin;
    private Connection connection;
    private Session session;

    @BeforeEach
    void open() throws Exception {
        admin = EponaAdmin.connect(uri());
        connection = connect();
        session = connection.createSession();
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        admin.close();
    }

    private void restart() throws Exception {
        close();
        restartBroker();
        open();
    }

    private String send(String text, long delayMs, int priority) throws JMSException {
        try (MessageProducer producer = session.createProducer(session.createQueue("jobs"))) {
            producer.setDeliveryDelay(delayMs);
            producer.setPriority(priority);
            TextMessage message = session.createTextMessage(text);
            message.setStringProperty("name", text);
            producer.send(message);
            return message.getJMSMessageID();
        }
    }

    private List<Map<String, Object>> delayed() throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.delayed("jobs").forEach(rows::add);
        return rows;
    }

    private String receive() throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(session.createQueue("jobs"))) {
            return consumer.receive(TIMEOUT_MS).getBody(String.class);
        }
    }

    private long reschedule(String selector, Instant due) throws JMSException {
        return admin.delayed("jobs")
                .reschedule(selector, due, EponaAdmin.NO_LIMIT, _ -> {})
                .count();
    }

    @Test
    void shouldListDelayedMessages() throws Exception {
        send("ready", 0, 4);
        String id = send("tomorrow", DAY_MS, 4);
        String urgent = send("urgent", 2 * DAY_MS, 9);
        List<Map<String, Object>> rows = delayed();
        assertEquals(
                List.of(urgent, id),
                rows.stream().map(row -> row.get("messageId")).toList());
        long waitMs = (Long) rows.get(1).get("dueMs") - (Long) rows.get(1).get("timestampMs");
        assertEquals(DAY_MS, waitMs);
        assertEquals(0L, rows.get(1).get("deliveries"));
    }

    @Test
    void shouldListAnyNumberOfMessages() throws Exception {
        for (int i = 0; i < 250; i++) {
            send("message " + i, DAY_MS, i % 10);
        }
        assertEquals(
                250,
                delayed().stream().map(row -> row.get("messageId")).distinct().count());
    }

    @Test
    void shouldDeliverEarlierAndKeepTheNewTimeAcrossRestarts() throws Exception {
        String id = send("tomorrow", DAY_MS, 4);
        send("next week", 7 * DAY_MS, 4);
        Instant inTwoDays = Instant.ofEpochMilli(nowMs() + 2 * DAY_MS);
        assertEquals(1, reschedule("name = 'next week'", inTwoDays));
        restart();
        assertEquals(inTwoDays.toEpochMilli(), delayed().get(1).get("dueMs"));
        assertEquals(1, reschedule("JMSMessageID = '" + id + "'", null));
        restart();
        assertEquals("tomorrow", receive());
        assertEquals(1, reschedule("", Instant.ofEpochMilli(nowMs() + 50)));
        assertEquals("next week", receive());
        assertEquals(List.of(), delayed());
    }

    @Test
    void shouldCancelOnlyDelayedMessages() throws Exception {
        send("ready", 0, 4);
        send("tomorrow", DAY_MS, 4);
        assertEquals(
                1,
                admin.delayed("jobs").cancel("", EponaAdmin.NO_LIMIT, _ -> {}).count());
        restart();
        assertEquals("ready", receive());
        assertEquals(0, reschedule("", null));
        try (MessageConsumer consumer = session.createConsumer(session.createQueue("jobs"))) {
            assertNull(consumer.receiveNoWait());
        }
        JMSException e =
                assertThrows(JMSException.class, () -> admin.delayed("nobody").forEach(_ -> {}));
        assertTrue(e.getMessage().contains("no such queue"), e.getMessage());
    }
}
