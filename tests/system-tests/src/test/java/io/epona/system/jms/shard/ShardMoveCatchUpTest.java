package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.ErrorCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Moves a topic whose history does not fit the heap budget, so that a catch-up stalls until its backlog shrinks. */
@Extended
class ShardMoveCatchUpTest extends ShardedJmsTest {
    private static final long SMALL_HEAP = 1024 * 1024;
    private static final int HISTORY = 50_000;
    private static final int BATCH = 1_000;
    private static final int PAUSE_MS = 200;

    @Override
    BrokerBuilder configure(BrokerBuilder builder) {
        return builder.budgets(Budgets.ofProcess().withHeap(SMALL_HEAP)).queueCache(SMALL_HEAP);
    }

    private static void publishHistory(Session session) throws JMSException {
        MessageProducer producer = session.createProducer(session.createTopic("news"));
        for (int sent = 1; sent <= HISTORY; sent++) {
            producer.send(session.createTextMessage("before"));
            if (sent % BATCH == 0) {
                session.commit();
            }
        }
    }

    /** Commits what arrives of the history's next batch without a pause, and returns the total. */
    private static int receiveBatch(Session session, MessageConsumer consumer, AtomicInteger count)
            throws JMSException {
        int end = Math.min(HISTORY, count.get() + BATCH);
        while (count.get() < end) {
            Message message = consumer.receive(PAUSE_MS);
            if (message == null) {
                break;
            }
            assertEquals("before", message.getBody(String.class), "message " + count.incrementAndGet());
        }
        session.commit();
        return count.get();
    }

    /** With an age limit, the copies get new numbers. */
    @Test
    void shouldHoldNewMessagesUntilASubscriptionHasConsumedItsHistory() throws Exception {
        admin.setTopicProperties("news", true, Map.of("retentionMs", "86400000", "maxAgeMs", "86400000"));
        // One session sends everything, since a narrowed hold lets the messages of other sessions pass.
        Session publisher = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        publishHistory(publisher);
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        MessageConsumer late = session.createSharedDurableConsumer(session.createTopic("news?from=start"), "late");

        assertFails(ErrorCode.ILLEGAL_STATE, "catchingUp=true", () -> moveUntilAssigned("topic://news"));
        send(publisher, publisher.createTopic("news"), null, "after");
        publisher.commit();
        AtomicBoolean isWaiting = new AtomicBoolean();
        MoveOptions options = new MoveOptions(Duration.ofMinutes(1), false, line -> {
            if (line.startsWith("waiting")) {
                isWaiting.set(true);
            }
        });
        BackgroundCall move = new BackgroundCall(() -> admin.shards().resume(options));
        await(isWaiting::get, "the move waits");

        // The handover may split a batch, and holds its rest until the first part is acknowledged. So a pause commits,
        // too.
        AtomicInteger count = new AtomicInteger();
        while (count.get() < HISTORY) {
            int before = count.get();
            await(() -> receiveBatch(session, late, count) > before, "more of the history arrives");
        }
        move.join();
        assertEquals(List.of("after"), receive(late, 1));
    }
}
