package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** History has exactly the committed, uncancelled messages of the present destination, or reports a gap. */
class ExactHistoryTest extends HistoryFixture {
    private static final int LARGE_COUNT = 60;
    private static final int LENGTH = 20_000;

    private Instant start;
    private Queue orders;
    private Topic prices;

    @BeforeEach
    void create() throws JMSException {
        start = Instant.ofEpochMilli(nowMs());
        orders = session.createQueue("orders");
        prices = session.createTopic("prices");
        admin.createQueue("orders");
        admin.createQueue("again");
        admin.createQueue("filler");
    }

    private List<Integer> replayed(Instant from) throws JMSException {
        admin.replay(Replay.ofQueue("orders", from).into("again"), _ -> {});
        return indexes("again");
    }

    private void fillSegments(int count) throws JMSException {
        send(session, session.createQueue("filler"), 0, 13 * count, LENGTH, (_, _) -> {});
        session.commit();
        admin.purge("filler", "", EponaAdmin.NO_LIMIT, _ -> {});
    }

    private Session sendLarge(int from) throws JMSException {
        Session large = connection.createSession(Session.SESSION_TRANSACTED);
        send(large, orders, from, from + LARGE_COUNT, LENGTH, (_, _) -> {});
        // Its frames are ahead of this commit.
        send(session.createQueue("filler"), 0, 1);
        return large;
    }

    @ParameterizedTest(name = "checkpoint={0}")
    @ValueSource(booleans = {false, true})
    void shouldSkipDeletedDestinationsAndCancelledMessagesAfterARestart(boolean hasCheckpoint) throws Exception {
        admin.setTopicProperties("prices", true, RETAINED);
        session.createSharedDurableConsumer(session.createTopic("#"), "all").close();
        send(prices, 0, 1);
        send(orders, 0, 1);
        admin.deleteTopic("prices", true);
        admin.deleteQueue("orders", true);
        admin.setTopicProperties("prices", true, RETAINED);
        admin.setQueueProperties("orders", true, RETAINED);
        send(prices, 1, 2);
        send(orders, 1, 2);
        sendForTomorrow(orders, 2);
        sendForTomorrow(orders, 3);
        admin.delayed("orders").cancel("index = 2", EponaAdmin.NO_LIMIT, _ -> {});
        admin.delayed("orders").reschedule("index = 3", Instant.ofEpochMilli(nowMs()), EponaAdmin.NO_LIMIT, _ -> {});
        fillSegments(hasCheckpoint ? 5 : 0);

        for (int run = 0; run < 2; run++) {
            assertEquals(List.of(1), indexes(session.createConsumer(session.createTopic("prices?from=start"))));
            assertEquals(List.of(1, 3), replayed(start));
            assertEquals(0, admin.queue("again").messages(), "the cancelled one does not wait there");
            if (run == 0) {
                restart();
            }
        }
        assertEquals(List.of(0, 1), indexes(session.createSharedDurableConsumer(session.createTopic("#"), "all")));
    }

    @Test
    void shouldFailAReplayWhoseSourceWasDeleted() throws Exception {
        send(orders, 0, 1);
        Replay replay = Replay.ofQueue("orders", start).into("again");
        long number = admin.beginReplay(replay);
        admin.deleteQueue("orders", true);
        admin.createQueue("orders");

        JMSException e = assertThrows(JMSException.class, () -> admin.continueReplay(replay, number, _ -> {}));

        assertEquals("EPONA-2007", e.getErrorCode());
    }

    @Test
    void shouldPinTheLogUntilAReplayEnds() throws Exception {
        send(orders, 0, 10);
        indexes("orders");
        Replay replay = Replay.ofQueue("orders", start).into("again");
        long number = admin.beginReplay(replay);
        fillSegments(6);

        assertEquals(10, admin.continueReplay(replay, number, _ -> {}));

        assertEquals(range(0, 10), indexes("again"));
        awaitReclaim(session);
    }

    @Test
    void shouldFailAReplayWhoseRangeWasDroppedWhileItHadNoPin() throws Exception {
        send(orders, 0, 10);
        Replay replay = Replay.ofQueue("orders", start).into("again");
        long number = admin.beginReplay(replay);
        restart();
        awaitReclaim(session);

        JMSException e = assertThrows(JMSException.class, () -> admin.continueReplay(replay, number, _ -> {}));

        assertEquals("EPONA-5003", e.getErrorCode());
    }

    @Test
    void shouldRetainALargeTransactionWholeWhileItsCommitIsRetained() throws Exception {
        admin.setQueueProperties("orders", false, Map.of("retentionBytes", "2000000"));
        Session large = sendLarge(0);
        fillSegments(6);
        Instant beforeCommit = later();
        large.commit();
        assertEquals(range(0, LARGE_COUNT), indexes("orders"));
        restart();
        fillSegments(1);

        assertEquals(range(0, LARGE_COUNT), replayed(beforeCommit));
        awaitReclaim(session);
    }

    /** 1. Compaction copies the messages of an open transaction, and drops its beginning. 2. It is committed. */
    @Test
    void shouldReportAGapOnlyToTheDestinationsOfATruncatedTransaction() throws Exception {
        Session large = sendLarge(0);
        awaitReclaim(session);
        admin.setTopicProperties("prices", true, RETAINED);
        Instant beforeCommit = later();
        send(prices, 0, 1);
        large.commit();
        send(prices, 1, 2);
        restart();

        JMSException e = assertThrows(JMSException.class, () -> replayed(beforeCommit));

        assertTrue(e.getMessage().contains("start time is before the retained history"), e.getMessage());
        assertEquals(List.of(), indexes("again"));
        assertEquals(range(0, 2), indexes(session.createConsumer(session.createTopic("prices?from=" + beforeCommit))));
        send(orders, 100, 101);
        assertEquals(List.of(100), replayed(Instant.parse(e.getMessage().replaceAll(".*oldest=(\\S+).*", "$1"))));
    }

    /** The subscription's copies make the log grow while it reads. */
    @Test
    void shouldKeepALargeTransactionThatASubscriptionHasYetToRead() throws Exception {
        admin.setTopicProperties("prices", true, Map.of("retentionBytes", "3300000"));
        Session large = connection.createSession(Session.SESSION_TRANSACTED);
        send(large, prices, 100, 100 + LARGE_COUNT, LENGTH, (_, _) -> {});
        for (int from = 0; from < 100; from += 10) {
            send(session, prices, from, from + 10, LENGTH, (_, _) -> {});
            session.commit();
        }
        large.commit();
        assertTrue(Files.exists(directory.resolve("journal/0000000000000000.epj")));

        List<Integer> got = new ArrayList<>();
        try (var consumer = session.createSharedDurableConsumer(session.createTopic("prices?from=start"), "late")) {
            while (got.size() < 100 + LARGE_COUNT) {
                got.add(consumer.receive(TIMEOUT_MS).getIntProperty("index"));
            }
        }

        assertEquals(range(0, 100 + LARGE_COUNT), got);
    }
}
