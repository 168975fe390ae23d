package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Nothing but a reschedule changes when a message is due. */
class DueTimeTest extends HistoryFixture {
    private List<Object> duesMs(String queue) throws JMSException {
        List<Object> duesMs = new ArrayList<>();
        admin.delayed(queue).forEach(row -> duesMs.add(row.get("dueMs")));
        return duesMs;
    }

    private void reschedule(String selector, long dueMs) throws JMSException {
        admin.delayed("jobs").reschedule(selector, Instant.ofEpochMilli(dueMs), EponaAdmin.NO_LIMIT, _ -> {});
    }

    @Test
    void shouldKeepDueTimesThroughReplayMoveAndRestart() throws Exception {
        Instant start = Instant.ofEpochMilli(nowMs());
        Queue jobs = session.createQueue("jobs");
        for (int index = 0; index < 3; index++) {
            sendForTomorrow(jobs, index);
        }
        reschedule("index = 1", nowMs() + 2 * DAY_MS);
        reschedule("index = 2", nowMs());
        List<Object> due = duesMs("jobs");
        assertEquals(2, due.size());
        admin.createQueue("replayed");
        admin.createQueue("moved");

        admin.replay(Replay.ofQueue("jobs", start).into("replayed"), _ -> {});
        admin.move("jobs", "moved", "", EponaAdmin.NO_LIMIT, _ -> {});
        restart();

        for (String queue : List.of("replayed", "moved")) {
            assertEquals(due, duesMs(queue), queue);
            assertEquals(List.of(2), indexes(queue), queue);
        }
    }

    @Test
    void shouldKeepARedeliveryDelayThroughAMove() throws Exception {
        admin.setQueueProperties("jobs", true, Map.of("redeliveryDelayMs", "60000"));
        admin.createQueue("moved");
        send(session.createQueue("jobs"), 0, 1);
        try (MessageConsumer consumer = session.createConsumer(session.createQueue("jobs"))) {
            assertNotNull(consumer.receive(TIMEOUT_MS));
            session.rollback();
        }
        List<Object> due = duesMs("jobs");
        assertEquals(1, due.size());

        admin.move("jobs", "moved", "", EponaAdmin.NO_LIMIT, _ -> {});

        assertEquals(due, duesMs("moved"));
    }

    @Test
    void shouldKeepTheDueTimeInTheExpiryQueue() throws Exception {
        admin.setQueueProperties("jobs", true, Map.of("expiryQueue", "expired"));
        MessageConsumer consumer = session.createConsumer(session.createQueue("expired"));
        long dueMs = nowMs() + 300;
        send(session.createQueue("jobs"), 0, 1, (producer, _) -> {
            producer.setDeliveryDelay(300);
            producer.setTimeToLive(1);
        });

        Message expired = consumer.receive(TIMEOUT_MS);

        assertTrue(nowMs() >= dueMs && expired.getJMSDeliveryTime() >= dueMs);
    }

    @Test
    void shouldNotDeliverEarlyAfterASeekOrAStartInHistory() throws Exception {
        Topic prices = session.createTopic("prices");
        Topic fromStart = session.createTopic("prices?from=start");
        admin.setTopicProperties("prices", true, RETAINED);
        session.createSharedDurableConsumer(prices, "kept").close();
        send(prices, 0, 1);
        sendForTomorrow(prices, 1);
        session.createSharedDurableConsumer(prices, "sought").close();

        admin.seek("", "kept", "start");
        admin.seek("", "sought", "start");
        assertEquals(List.of(0), indexes(session.createSharedDurableConsumer(fromStart, "late")));
        restart();

        assertEquals(List.of(0), indexes(session.createConsumer(fromStart)));
        assertEquals(List.of(0), indexes(session.createSharedDurableConsumer(prices, "kept")));
        assertEquals(List.of(0), indexes(session.createSharedDurableConsumer(prices, "sought")));
        assertEquals(List.of(), indexes(session.createSharedDurableConsumer(prices, "late")));
        admin.subscriptions("prices").forEach(each -> assertEquals(1, each.messages(), each::toString));
    }
}
