package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each destination retains its own messages, whatever else passes through the log, and the disk pays only for those.
 */
@Extended
class RetentionTest extends HistoryFixture {
    private static final int SEGMENT_LENGTH = 256 * 1024;
    private static final int LENGTH = 10_000;

    private Instant start;
    private Queue audit;

    @BeforeEach
    void create() throws JMSException {
        start = Instant.ofEpochMilli(nowMs());
        audit = session.createQueue("audit");
        admin.createQueue("again");
        admin.setQueueProperties("audit", true, RETAINED);
    }

    private void sendAndConsume(int from, int end, int length) throws JMSException {
        for (int first = from; first < end; first += 20) {
            send(session, audit, first, Math.min(end, first + 20), length, (_, _) -> {});
            session.commit();
        }
        assertEquals(range(from, end), indexes("audit"));
    }

    private List<Integer> replayed(Instant from) throws JMSException {
        admin.replay(Replay.ofQueue("audit", from).into("again"), _ -> {});
        return indexes("again");
    }

    private List<Object> column(String report, String about, String column) throws JMSException {
        List<Object> values = new ArrayList<>();
        admin.forEachRow(report, about, row -> values.add(row.get(column)));
        return values;
    }

    private long retainedBytes() throws JMSException {
        return (Long) column("destinations", "queue://audit", "retainedBytes").getFirst();
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("journal"))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private static void await(Callable<Boolean> condition, String what) throws Exception {
        long deadlineNs = System.nanoTime() + 30_000_000_000L;
        while (!condition.call()) {
            assertTrue(System.nanoTime() < deadlineNs, what);
            LockSupport.parkNanos(10_000_000);
        }
    }

    private void awaitLogWithin(long retained) throws Exception {
        await(() -> files(".epj").size() <= 5 * retained / SEGMENT_LENGTH + 4, "log shrinks");
    }

    private List<String> journalTool(String... arguments) {
        CliResult run = CliResult.run(
                "", Stream.concat(Stream.of("journal"), Stream.of(arguments)).toArray(String[]::new));
        assertEquals(0, run.exitCode(), run.toString());
        return run.out();
    }

    @ParameterizedTest(name = "checkpoint={0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepOrderTimesAndSizeInASmallLog(boolean hasCheckpoint) throws Exception {
        sendAndConsume(0, 30, LENGTH);
        List<Object> arrivals = column("pastMessages", "queue://audit 0 0", "cameMs");
        awaitDrops(session);
        Instant between = later();
        sendAndConsume(30, 40, 10);
        awaitDrops(session);
        sendAndConsume(40, 50, 10);
        long size = column("pastMessages", "queue://audit 0 0", "bytes").stream()
                .mapToLong(Long.class::cast)
                .sum();
        awaitLogWithin(size);

        close();
        stopBroker();
        for (Path checkpoint : hasCheckpoint ? List.<Path>of() : files(".epc")) {
            Files.delete(checkpoint);
        }
        startBroker();
        open();

        assertEquals(range(0, 50), replayed(Instant.EPOCH));
        assertEquals(range(30, 50), replayed(between));
        assertEquals(
                arrivals, column("pastMessages", "queue://audit 0 0", "cameMs").subList(0, 30));
        await(() -> retainedBytes() == size, "each message is counted once");
    }

    @Test
    void shouldCountOnlyTheDestinationsOwnMessagesTowardItsSizeLimit() throws Exception {
        admin.setQueueProperties("audit", false, Map.of("retentionBytes", "300000"));
        sendAndConsume(0, 20, LENGTH);
        awaitDrops(session);
        awaitDrops(session);
        assertEquals(range(0, 20), replayed(start));

        sendAndConsume(20, 100, LENGTH);
        awaitDrops(session);

        JMSException e = assertThrows(JMSException.class, () -> replayed(start));
        assertEquals("EPONA-5003", e.getErrorCode());
        int kept = column("pastMessages", "queue://audit 0 0", "state").size();
        assertTrue(kept >= 30 && kept <= 32, "kept=" + kept);
        assertEquals(kept, retainedBytes() / LENGTH);
    }

    @Test
    void shouldCopyNothingWhileAllTrafficIsRetained() throws Exception {
        sendAndConsume(0, 200, LENGTH);
        await(() -> retainedBytes() >= 200 * LENGTH, "messages are counted");
        restart();
        sendAndConsume(200, 230, LENGTH);

        assertTrue(Files.exists(directory.resolve("journal/0000000000000000.epj")));
        assertEquals(List.of(), journalTool("dump", directory.toString(), "--type", "HistoryArchived"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"expired", "unset", "deleted"})
    void shouldFreeTheDiskOfAHistoryThatIs(String reason) throws Exception {
        sendAndConsume(0, 100, LENGTH);
        awaitDrops(session);

        if (reason.equals("deleted")) {
            admin.deleteQueue("audit", true);
        } else {
            admin.setQueueProperties(
                    "audit", false, Collections.singletonMap("retentionMs", reason.equals("unset") ? null : "1"));
        }
        awaitDrops(session);

        awaitLogWithin(0);
        assertEquals(List.of(), column("pastMessages", "queue://audit 0 0", "state"));
    }

    @Test
    void shouldCoverMessagesThatAreStillInTheLogWhenRetentionIsSet() throws Exception {
        admin.setQueueProperties("audit", false, Map.of("retentionMs", "0"));
        awaitDrops(session);
        Instant from = later();
        send(session, audit, 0, 40, LENGTH, (_, _) -> {});
        session.commit();

        admin.setQueueProperties("audit", false, RETAINED);
        indexes("audit");
        awaitDrops(session);

        assertEquals(40, retainedBytes() / LENGTH);
        assertEquals(range(0, 40), replayed(from));
    }

    @Test
    void shouldApplyCancellationsAndDueTimesThatFollowTheArchiving() throws Exception {
        for (int index = 0; index < 3; index++) {
            sendForTomorrow(audit, index);
        }
        awaitDrops(session);
        admin.delayed("audit").cancel("index = 0", EponaAdmin.NO_LIMIT, _ -> {});
        admin.delayed("audit").reschedule("index = 1", Instant.ofEpochMilli(nowMs()), EponaAdmin.NO_LIMIT, _ -> {});

        assertEquals(List.of(1), replayed(start));
        awaitDrops(session);
        awaitDrops(session);
        restart();

        assertEquals(List.of(1), replayed(start));
        assertEquals(2, admin.queue("again").messages(), "the third message waits there, once for each replay");
    }

    @Test
    void shouldCatchUpAndSeekThroughAnArchivedLargeTransaction() throws Exception {
        admin.setTopicProperties("prices", true, RETAINED);
        Topic prices = session.createTopic("prices");
        Session large = connection.createSession(Session.SESSION_TRANSACTED);
        send(large, prices, 10, 90, LENGTH, (_, _) -> {});
        send(prices, 0, 10);
        large.commit();
        awaitDrops(session);
        send(prices, 90, 100);

        Topic fromStart = session.createTopic("prices?from=start");
        assertEquals(range(0, 100), indexes(session.createConsumer(fromStart)));
        assertEquals(range(0, 100), indexes(session.createSharedDurableConsumer(fromStart, "late")));
        admin.seek("", "late", "start");
        assertEquals(range(0, 100), indexes(session.createSharedDurableConsumer(prices, "late")));
    }

    @Test
    void shouldFindAndTraceArchivedMessagesOnce() throws Exception {
        send(audit, 0, 2);
        Message consumed = drain(session.createConsumer(audit, "index = 0")).getFirst();
        String id = consumed.getJMSMessageID();
        List<Object> arrival = column("pastMessages", "queue://audit 0 0 index = 0", "cameMs");
        awaitDrops(session);

        assertEquals(List.of("gone", "waiting"), column("pastMessages", "* 0 0 index >= 0", "state"));
        assertEquals(List.of(id), column("pastMessages", "* 0 0 JMSMessageID = '" + id + "'", "messageId"));
        assertTrue(EponaJms.isStored(connection, id));
        assertEquals("stored", column("messageTrace", id, "event").getFirst());
        assertEquals(arrival.getFirst(), column("messageTrace", id, "timeMs").getFirst());
    }

    @Test
    void shouldDenyThatAMessageIsStoredOnlyIfTheLogWouldHaveIt() throws Exception {
        Queue payments = session.createQueue("payments");
        Message consumed = session.createMessage();
        session.createProducer(payments).send(consumed);
        session.commit();
        drain(session.createConsumer(payments));
        send(audit, 0, 1);
        Message retained = rolledBack(audit);
        assertFalse(EponaJms.isStored(connection, retained.getJMSMessageID()));

        awaitDrops(session);

        for (Executable question : List.<Executable>of(
                () -> EponaJms.isStored(connection, consumed),
                () -> EponaJms.isStored(connection, consumed.getJMSMessageID()))) {
            assertEquals(
                    "EPONA-4003", assertThrows(JMSException.class, question).getErrorCode());
        }
        assertFalse(EponaJms.isStored(connection, retained));
        await(this::deniesANewMessage, "an answer for a message after the drops");
    }

    private Message rolledBack(Destination destination) throws JMSException {
        Message message = session.createMessage();
        session.createProducer(destination).send(message);
        session.rollback();
        return message;
    }

    private boolean deniesANewMessage() {
        try {
            return !EponaJms.isStored(connection, rolledBack(session.createQueue("payments")));
        } catch (JMSException e) {
            assertEquals("EPONA-4003", e.getErrorCode());
            return false;
        }
    }

    @Test
    void shouldFindArchivedMessagesByTheIndex() throws Exception {
        admin.setQueueProperties("audit", false, Map.of("indexedProperties", "index"));
        sendAndConsume(0, 100, LENGTH);
        awaitDrops(session);
        // The last two files are the active segment, which may be too short for an index, and the next one.
        await(() -> files(".epx").size() >= files(".epj").size() - 2, "segments are indexed");

        admin.replay(Replay.ofQueue("audit", start).selecting("index = 97").into("again"), _ -> {});

        assertEquals(List.of(97), indexes("again"));
        assertEquals(List.of("gone"), column("pastMessages", "* 0 0 index = 50", "state"));
    }

    @Test
    void shouldKeepTheArchiveInARepairedCopy(@TempDir Path elsewhere) throws Exception {
        sendAndConsume(0, 10, LENGTH);
        awaitDrops(session);
        close();
        stopBroker();

        journalTool("verify", directory.toString());
        assertTrue(String.join("", journalTool("dump", directory.toString(), "--type", "HistoryArchived"))
                .contains("audit"));
        Path copy = elsewhere.resolve("copy");
        journalTool("repair", directory.toString(), "--to", copy.toString());
        Files.move(directory.resolve("journal"), directory.resolve("former"));
        Files.move(copy.resolve("journal"), directory.resolve("journal"));
        startBroker();
        open();

        awaitDrops(session);
        assertEquals(range(0, 10), replayed(start));
    }

    @Test
    void shouldKeepReportingTheGapOfACorruptRecord() throws Exception {
        send(audit, 0, 1, (_, message) -> message.setStringProperty("mark", "the victim"));
        indexes("audit");
        awaitDrops(session);
        // Startup reads only the log after the checkpoint, which this backlog brings about.
        send(session, session.createQueue("backlog"), 0, 150, LENGTH, (_, _) -> {});
        session.commit();
        close();
        stopBroker();
        assertTrue(corrupt("the victim"));
        startBroker();
        open();
        admin.deleteQueue("backlog", true);
        Instant afterwards = later();
        sendAndConsume(1, 3, 10);

        for (int round = 0; round < 2; round++) {
            awaitDrops(session);
            assertEquals(
                    "EPONA-5003",
                    assertThrows(JMSException.class, () -> replayed(start)).getErrorCode());
            assertEquals(range(1, 3), replayed(afterwards));
        }
    }

    /** Changes a byte wherever the log has a text. */
    private boolean corrupt(String text) throws IOException {
        boolean isFound = false;
        for (Path segment : files(".epj")) {
            String content = Files.readString(segment, StandardCharsets.ISO_8859_1);
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
                    file.seek(at);
                    file.write('?');
                    isFound = true;
                }
            }
        }
        return isFound;
    }
}
