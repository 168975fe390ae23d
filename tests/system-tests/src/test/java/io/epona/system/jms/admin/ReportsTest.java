package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.JmsTest;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The broker's status reports. */
class ReportsTest extends JmsTest {
    private List<Map<String, Object>> rows(String report) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.forEachRow(report, "", rows::add);
        }
        return rows;
    }

    private String counts(String destination, String... names) throws JMSException {
        Map<String, Object> row = rows("destinations").stream()
                .filter(each -> each.get("destination").equals(destination))
                .findFirst()
                .orElseThrow();
        List<String> counts = new ArrayList<>();
        for (String name : names) {
            counts.add(name + "=" + row.get(name));
        }
        return String.join(" ", counts);
    }

    private String traffic(String destination) throws JMSException {
        return counts(destination, "received", "acknowledged", "redelivered", "deadLettered", "expired");
    }

    @Test
    void shouldReportEnqueueAndDequeueCounts() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                JMSContext context = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "2"));
            Queue queue = context.createQueue("orders");
            context.createProducer().setTimeToLive(1).send(queue, "too late");
            for (int i = 0; i < 5; i++) {
                context.createProducer().send(queue, "text " + i);
            }
            context.commit();
            try (JMSConsumer consumer = context.createConsumer(queue)) {
                consumer.receive(TIMEOUT_MS);
                consumer.receive(TIMEOUT_MS);
                context.commit();
                for (int attempt = 0; attempt < 2; attempt++) {
                    assertEquals("text 2", consumer.receiveBody(String.class, TIMEOUT_MS));
                    context.rollback();
                }
                assertEquals("text 3", consumer.receiveBody(String.class, TIMEOUT_MS));
                context.commit();
            }
            admin.purge("orders", "", EponaAdmin.NO_LIMIT, _ -> {});
        }

        assertEquals("received=6 acknowledged=3 redelivered=1 deadLettered=1 expired=1", traffic("queue://orders"));
        assertEquals("messages=1 deadLetterQueue=true", counts("queue://DLQ.orders", "messages", "deadLetterQueue"));
        assertEquals("messages=0 deadLetterQueue=false", counts("queue://orders", "messages", "deadLetterQueue"));
        Map<String, Object> status = rows("status").getFirst();
        assertEquals(List.of(6L, 3L), List.of(status.get("received"), status.get("acknowledged")));
    }

    @Test
    void shouldNotCountABacklogAgainAfterARestart() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            context.createProducer().send(context.createQueue("orders"), "a").send(context.createQueue("orders"), "b");
        }
        restartBroker();
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            context.createConsumer(context.createQueue("orders")).receive(TIMEOUT_MS);
        }

        assertEquals("received=0 acknowledged=1 redelivered=0 deadLettered=0 expired=0", traffic("queue://orders"));
        assertEquals("messages=1", counts("queue://orders", "messages"));
    }

    @Test
    void shouldReportTheArrivalOfTheOldestUndelayedMessage() throws Exception {
        long startMs = nowMs();
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            Queue queue = context.createQueue("orders");
            context.createProducer().setDeliveryDelay(3_600_000).send(queue, "later");
            assertEquals("delayed=1 oldestMs=0", counts("queue://orders", "delayed", "oldestMs"));

            context.createProducer().send(queue, "now");
            long sentMs = nowMs();
            restartBroker();
            long ageMs = (long) rows("destinations").getFirst().get("oldestMs");

            assertTrue(ageMs >= nowMs() - sentMs - 1_000 && ageMs <= nowMs() - startMs, "ageMs=" + ageMs);
        }
    }

    @Test
    void shouldReportStageLatencies() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext(JMSContext.CLIENT_ACKNOWLEDGE)) {
            Queue queue = context.createQueue("orders");
            context.createProducer().send(queue, "a").send(queue, "b");
            JMSConsumer consumer = context.createConsumer(queue);
            consumer.receive(TIMEOUT_MS);
            consumer.receive(TIMEOUT_MS);
            context.acknowledge();
        }

        Map<Object, Long> counts = new LinkedHashMap<>();
        rows("stages").forEach(row -> counts.merge(row.get("stage"), (Long) row.get("count"), Long::sum));

        // The acknowledgement is a commit. Its latency is sampled for one of the consumer's two messages.
        assertEquals("{written=3, synced=3, confirmed=3, handed_out=2, acknowledged=1}", counts.toString());
    }

    @Test
    void shouldIncludeFormerSubscriptionsInTopicCounts() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            Topic topic = context.createTopic("news");
            for (int i = 0; i < 2; i++) {
                try (JMSConsumer one = context.createConsumer(topic);
                        JMSConsumer other = context.createConsumer(topic)) {
                    context.createProducer().send(topic, "text");
                    Message received = one.receive(TIMEOUT_MS);
                    assertEquals("text", received.getBody(String.class));
                    assertEquals("text", other.receiveBody(String.class, TIMEOUT_MS));
                }
            }
            context.createProducer().send(topic, "to nobody");
        }

        assertEquals("received=3 acknowledged=4 redelivered=0 deadLettered=0 expired=0", traffic("topic://news"));
        assertEquals("subscriptions=0", counts("topic://news", "subscriptions"));
    }

    @Test
    void shouldReportEachOfManyOnce() throws Exception {
        Set<String> names = new HashSet<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            for (int i = 0; i < 250; i++) {
                admin.createQueue("q" + i);
                names.add("queue://q" + i);
            }
        }

        List<String> told = rows("destinations").stream()
                .map(row -> row.get("destination").toString())
                .toList();

        assertEquals(names.size(), told.size());
        assertEquals(names, new HashSet<>(told));
    }

    @Test
    void shouldCountConnectionsSessionsAndConsumers() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext();
                JMSContext second = context.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            second.createConsumer(second.createQueue("a"));
            second.createConsumer(second.createQueue("b"));

            Map<String, Object> status = rows("status").getFirst();

            // The requesting client has a connection and a session, too.
            assertEquals(2L, status.get("connections"));
            assertEquals(2L, status.get("consumers"));
        }
        Map<String, Object> status = rows("status").getFirst();
        assertEquals(
                List.of(1L, 1L, 0L),
                List.of(status.get("connections"), status.get("sessions"), status.get("consumers")));
    }

    @Test
    void shouldRejectAnUnknownReport() {
        JMSException e = assertThrows(JMSException.class, () -> rows("weather"));

        assertEquals("EPONA-5001", e.getErrorCode());
        assertTrue(e.getMessage().contains("status"), e.getMessage());
    }
}
