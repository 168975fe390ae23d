package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Retention;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.JournalFiles;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retained history survives a repair, and an export and import, also where only the configuration retains it. */
class ExportedHistoryTest {
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int COUNT = 20;
    private static final long TIMEOUT_MS = 30_000;
    private static final long DAY_MS = 86_400_000;
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(60);

    @TempDir
    private Path directory;

    private static EponaBroker start(Path data) throws BrokerStartException {
        return EponaBroker.builder()
                .dataDirectory(data)
                .port(0)
                .journal(config -> config.segmentLength(SEGMENT_LENGTH))
                .destinations(DestinationSettings.DEFAULT.with(
                        "audit", DeliveryPolicy.DEFAULT, DestinationLimits.NONE, new Retention(DAY_MS, 0)))
                .start();
    }

    private static void sendAndConsume(JMSContext context, String name, String body) {
        Queue queue = context.createQueue(name);
        context.createProducer().send(queue, body);
        try (JMSConsumer consumer = context.createConsumer(queue)) {
            assertEquals(body, consumer.receiveBody(String.class, TIMEOUT_MS));
        }
    }

    @Test
    void shouldContinueACatchUpAfterAnImport() throws Exception {
        String export = """
                {"epona":"messages","version":2}
                {"record":"destination","destination":"topic://news","properties":{"retentionBytes":"1000000"}}
                {"record":"subscription","topic":"topic://news","clientId":"","name":"reader","shared":true}
                {"destination":"topic://news","number":1700000000000001,"consumed":true,"bodyKind":"text","body":"read"}
                {"destination":"topic://news","number":1700000000000002,"consumed":true,"bodyKind":"text","body":"unread"}
                {"record":"catchUp","destination":"topic://news","clientId":"","name":"reader","progress":"CAUGHT_UP","number":1700000000000001}
                {"record":"end"}
                """;

        CliResult imported = CliResult.run(export, "journal", "import", directory.toString());

        assertEquals(0, imported.exitCode(), imported::toString);
        CliResult again = CliResult.run("", "journal", "export", directory.toString());
        assertTrue(again.out().contains(export.lines().toList().get(5)), again::toString);
        try (EponaBroker broker = start(directory);
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            JMSConsumer reader = context.createSharedDurableConsumer(context.createTopic("news"), "reader");
            assertEquals("unread", reader.receiveBody(String.class, TIMEOUT_MS));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRejectAReplayFromBeforeTheExportedHistory(boolean isSelected) throws Exception {
        Path source = directory.resolve("source");
        Path target = directory.resolve("target");
        try (EponaBroker broker = start(source);
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            long deadlineNs = System.nanoTime() + DEADLINE_NS;
            while (Files.exists(new JournalFiles(source).segment())) {
                assertTrue(System.nanoTime() < deadlineNs, "the first segment is not dropped");
                sendAndConsume(context, "busy", "x".repeat(SEGMENT_LENGTH / 4));
            }
            admin.setQueueProperties("busy", false, Map.of("retentionMs", "1d"));
        }

        CliResult export = isSelected
                ? CliResult.run("", "journal", "export", source.toString(), "--queue", "busy")
                : CliResult.run("", "journal", "export", source.toString());
        CliResult.run(String.join("\n", export.out()), "journal", "import", target.toString());

        try (EponaBroker broker = start(target);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            JMSException e = assertThrows(
                    JMSException.class, () -> admin.replay(Replay.ofQueue("busy", Instant.EPOCH), _ -> {}));
            assertTrue(e.getMessage().contains("before the retained history"), e.getMessage());
        }
    }

    @Test
    void shouldExportTheGapsOfOnlyTheSelectedTopics() throws Exception {
        Path source = directory.resolve("source");
        Path target = directory.resolve("target");
        try (EponaBroker broker = start(source);
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            for (String topic : List.of("news", "other")) {
                context.createConsumer(context.createTopic(topic));
                context.createProducer().send(context.createTopic(topic), "not journaled");
            }
        }

        CliResult export = CliResult.run("", "journal", "export", source.toString(), "--topic", "news");
        String file = String.join("\n", export.out());

        assertEquals(
                1, file.lines().filter(line -> line.contains("\"producer\"")).count(), file);
        // The second import finds a journal that is not new.
        for (int i = 0; i < 2; i++) {
            CliResult imported = CliResult.run(file, "journal", "import", target.toString());
            assertEquals(0, imported.exitCode(), imported::toString);
        }
        try (EponaBroker broker = start(target);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            CliResult online = CliResult.run(
                    file, "journal", "import", "--url", broker.uri().toString());
            assertEquals(0, online.exitCode(), online::toString);
            admin.setTopicProperties("news", false, Map.of("retentionMs", "1d"));
            admin.createQueue("copies");
            Replay replay = Replay.ofTopic("news", Instant.EPOCH, "copies");
            JMSException e = assertThrows(JMSException.class, () -> admin.replay(replay, _ -> {}));
            assertTrue(e.getMessage().contains("before the retained history"), e.getMessage());
        }
    }

    /** Returns the retained bodies, of which all but the last have left the dropped first segment. */
    private static List<String> archive(Path source) throws Exception {
        List<String> bodies =
                IntStream.range(0, COUNT).mapToObj(i -> "entry " + i).toList();
        try (EponaBroker broker = start(source);
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            bodies.subList(0, COUNT - 1).forEach(body -> sendAndConsume(context, "audit", body));
            long deadlineNs = System.nanoTime() + DEADLINE_NS;
            while (Files.exists(new JournalFiles(source).segment())) {
                assertTrue(System.nanoTime() < deadlineNs, "the first segment is not dropped");
                sendAndConsume(context, "busy", "x".repeat(SEGMENT_LENGTH / 4));
            }
            sendAndConsume(context, "audit", bodies.get(COUNT - 1));
        }
        return bodies;
    }

    @Test
    void shouldKeepTheHistoryAndItsGapThroughRepairs() throws Exception {
        Path data = directory.resolve("source");
        archive(data);

        for (int i = 0; i < 2; i++) {
            Path copy = directory.resolve("copy" + i);
            assertEquals(0, CliResult.exitCodeOf("journal", "repair", data.toString(), "--to", copy.toString()));
            data = copy;
        }

        try (EponaBroker broker = start(data);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            assertEquals(COUNT, admin.replay(Replay.ofQueue("audit", Instant.EPOCH), _ -> {}));
            JMSException e = assertThrows(
                    JMSException.class, () -> admin.replay(Replay.ofQueue("busy", Instant.EPOCH), _ -> {}));
            assertTrue(e.getMessage().contains("before the retained history"), e.getMessage());
        }
    }

    @Test
    void shouldReplayArchivedMessagesAfterAnImport() throws Exception {
        Path source = directory.resolve("source");
        Path target = directory.resolve("target");
        List<String> bodies = archive(source);

        CliResult export = CliResult.run("", "journal", "export", source.toString());
        CliResult imported =
                CliResult.run(String.join("\n", export.out()), "journal", "import", target.toString(), "--json");

        assertEquals(0, export.exitCode(), export.err()::toString);
        assertTrue(
                imported.out().getFirst().startsWith("{\"ok\":true,\"imported\":" + COUNT + ","), imported::toString);
        try (EponaBroker broker = start(target);
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            assertEquals(COUNT, admin.replay(Replay.ofQueue("audit", Instant.EPOCH), _ -> {}));
            JMSConsumer consumer = context.createConsumer(context.createQueue("audit"));
            bodies.forEach(body -> assertEquals(body, consumer.receiveBody(String.class, TIMEOUT_MS)));
        }
    }
}
