package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.Replay;
import io.epona.journal.SimulatedReaders;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.testing.Seeds;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The readers of history wait for a slow disk without stalling others, and then return every message once. */
class ColdHistoryTest {
    private static final int COUNT = 100;
    private static final int LENGTH = 4_000;
    private static final List<Integer> ALL = IntStream.range(0, COUNT).boxed().toList();

    private final long seed = Seeds.any();
    private final DeliveryFixture fixture = new DeliveryFixture(seed);
    private Session session;
    private Message last;
    private Instant start;

    @AfterEach
    void close() {
        fixture.close();
    }

    private SimulatedReaders readers() {
        return fixture.broker().readers();
    }

    private void send(Destination destination, int index, int length) throws JMSException {
        last = session.createTextMessage("x".repeat(length));
        last.setIntProperty("index", index);
        session.createProducer(destination).send(last);
    }

    /** Runs a script on a restarted broker with a retained topic, which compaction may have packed into runs. */
    private void withHistory(boolean isArchived, Coroutine.Body script) {
        fixture.run(() -> {
            readers().delay(seed, 3);
            fixture.admin().setTopicProperties("prices", true, Map.of("retentionMs", "1h"));
            session = fixture.session(Session.AUTO_ACKNOWLEDGE, "");
            pass(1_000);
            start = Instant.ofEpochMilli(fixture.scheduler().nowMs() - 500);
            for (int index : ALL) {
                if (isArchived) {
                    roundTrip(5 * LENGTH);
                }
                send(session.createTopic("prices"), index, LENGTH);
            }
            pass(5_000);
            fixture.restartBroker();
            pass(10_000);
            script.run();
        });
    }

    private void roundTrip(int length) throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(session.createQueue("other"))) {
            send(session.createQueue("other"), -1, length);
            assertEquals(-1, consumer.receive(1_000).getIntProperty("index"));
        }
    }

    /** Starts a reader while all reads hang, and lets it finish after an event. */
    private void whileParked(Coroutine.Body reader, Runnable event) throws JMSException {
        readers().hold(true);
        Coroutine thread = Coroutine.start(fixture.process(), "reader", reader);
        pass(500);
        assertTrue(readers().heldCount() > 0);
        assertFalse(thread.isOver());
        send(session.createQueue("bystander"), -1, 1);
        event.run();
        readers().hold(false);
        while (!thread.isOver()) {
            pass(100);
        }
    }

    private void reconnect() {
        fixture.cutOff(fixture.process(), 100);
        pass(2_000);
    }

    private static List<Integer> drain(MessageConsumer consumer) throws JMSException {
        List<Integer> indexes = new ArrayList<>();
        for (Message next = consumer.receive(5_000); next != null; next = consumer.receive(5_000)) {
            indexes.add(next.getIntProperty("index"));
        }
        return indexes;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplayOnceIfTheClientReconnectsWhileParked(boolean isArchived) {
        withHistory(isArchived, () -> {
            whileParked(
                    () -> fixture.admin().replay(Replay.ofTopic("prices", start, DeliveryFixture.QUEUE), _ -> {}),
                    this::reconnect);

            assertEquals(ALL, drain(DeliveryFixture.consumer(session)));
        });
    }

    @Test
    void shouldCatchUpBesideASubscriptionThatIsDeletedWhileParked() {
        withHistory(false, () -> {
            Session own = fixture.session(Session.AUTO_ACKNOWLEDGE, "");
            whileParked(
                    () -> {
                        own.createSharedDurableConsumer(own.createTopic("prices?from=start"), "gone")
                                .close();
                        own.unsubscribe("gone");
                        assertEquals(ALL, drain(own.createConsumer(own.createTopic("prices?from=start"))));
                    },
                    () -> {});
        });
    }

    @Test
    void shouldSeekOnceIfTheClientReconnectsWhileParked() {
        withHistory(true, () -> {
            session.createSharedDurableConsumer(session.createTopic("prices"), "all")
                    .close();

            whileParked(() -> fixture.admin().seek("", "all", "start"), this::reconnect);

            assertEquals(ALL, drain(session.createSharedDurableConsumer(session.createTopic("prices"), "all")));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSearchAndTraceAfterTheRead(boolean isArchived) {
        withHistory(isArchived, () -> {
            String id = last.getJMSMessageID();
            List<Object> found = new ArrayList<>();
            List<Object> events = new ArrayList<>();

            whileParked(
                    () -> fixture.admin().forEachRow("pastMessages", "topic://prices 0 0", found::add),
                    this::reconnect);
            whileParked(
                    () -> fixture.admin().forEachRow("messageTrace", id, row -> events.add(row.get("event"))),
                    () -> {});

            assertEquals(COUNT, found.size());
            assertEquals(List.of("stored"), events);
        });
    }
}
