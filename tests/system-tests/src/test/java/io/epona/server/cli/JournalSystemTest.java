package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal's tools on what a broker wrote. */
@Extended
class JournalSystemTest {
    private static final long TIMEOUT_MS = 10_000;
    private static final String SEGMENT = "0000000000000000.epj";
    private static final Pattern DAMAGE = Pattern.compile("damaged: file=" + SEGMENT + " offset=\\d+ position=\\d+ .*");

    @TempDir
    private Path directory;

    private EponaBroker startBroker() throws Exception {
        return EponaBroker.builder().dataDirectory(directory).port(0).start();
    }

    private void writeJournal() throws Exception {
        try (EponaBroker broker = startBroker()) {
            JournalFiles.fill(broker);
        }
    }

    private CliResult journal(String command, String... options) throws IOException, InterruptedException {
        String[] arguments = new String[options.length + 3];
        arguments[0] = "journal";
        arguments[1] = command;
        arguments[2] = directory.toString();
        System.arraycopy(options, 0, arguments, 3, options.length);
        return CliResult.run("", arguments);
    }

    private Path segment() {
        return directory.resolve("journal").resolve(SEGMENT);
    }

    private int offsetOf(String text) throws IOException {
        String content = Files.readString(segment(), StandardCharsets.ISO_8859_1);
        return content.indexOf(text);
    }

    private void overwrite(int offset, String text) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.seek(offset);
            file.write(text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static String text(List<String> lines) {
        return String.join("\n", lines);
    }

    private static void assertContains(CliResult result, String part) {
        String out = JournalFiles.withoutNumbers(text(result.out()));
        assertTrue(out.contains(part), () -> text(result.out()) + text(result.err()));
    }

    @Test
    void shouldReportACorruptCheckpointThatTheBrokerCanIgnore() throws Exception {
        String large = "x".repeat(2 * 1024 * 1024);
        try (EponaBroker broker = startBroker();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createProducer().send(context.createQueue("large"), large);
        }
        Path checkpoint = directory.resolve("journal").resolve("checkpoint.epc");
        CliResult sound = journal("verify");
        JournalFiles.flip(checkpoint, (int) Files.size(checkpoint) / 2);

        CliResult damaged = journal("verify");
        CliResult json = journal("verify", "--json");
        CliResult stats = journal("stats");

        assertEquals(CliExitCode.OK, sound.exitCode(), () -> text(sound.out()));
        assertContains(sound, ": recovery starts there");
        assertEquals(CliExitCode.FAILED, damaged.exitCode(), () -> text(damaged.out()));
        assertContains(damaged, "OK: segments=1 ");
        assertContains(damaged, "checkpoint is DAMAGED; no data is lost, but recovery replays the whole log: ");
        assertContains(json, "\"ok\":false,");
        assertContains(stats, "checkpoint is DAMAGED");
        try (EponaBroker broker = startBroker();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            assertEquals(
                    large, context.createConsumer(context.createQueue("large")).receiveBody(String.class, TIMEOUT_MS));
        }
        assertTrue(list().stream().anyMatch(file -> file.toString().endsWith(".set-aside")), "nothing was set aside");
    }

    @Test
    void shouldVerifyAnIntactJournalWithoutModifyingIt() throws Exception {
        writeJournal();
        byte[] before = Files.readAllBytes(segment());
        List<Path> files = list();

        CliResult verify = journal("verify");

        assertEquals(CliExitCode.OK, verify.exitCode(), () -> text(verify.out()) + text(verify.err()));
        assertEquals(1, verify.out().size());
        assertTrue(verify.out().getFirst().startsWith("OK: segments=1 records="), verify.out()::toString);
        assertEquals(List.of(), verify.err());
        assertArrayEquals(before, Files.readAllBytes(segment()));
        assertEquals(files, list());
    }

    private List<Path> list() throws IOException {
        try (var files = Files.list(directory.resolve("journal"))) {
            return files.sorted().toList();
        }
    }

    @Test
    void shouldIdentifyTheMessageAndQueueOfAFlippedByte() throws Exception {
        writeJournal();
        overwrite(offsetOf("second order"), "S");

        CliResult verify = journal("verify");

        assertEquals(CliExitCode.FAILED, verify.exitCode());
        assertTrue(DAMAGE.matcher(verify.out().getFirst()).matches(), verify.out()::toString);
        assertContains(verify, "\n  neighbouring messages: lastBefore=N firstBehind=N\n");
        assertContains(verify, "type=MessageAdded messages=N queues=orders");
        assertContains(verify, "DAMAGED: places=1 ");
        CliResult json = journal("verify", "--json");
        assertEquals(CliExitCode.FAILED, json.exitCode());
        JsonCheck.assertObjects(1, json.out());
        assertContains(json, "\"messages\":[N],\"queues\":[\"orders\"]");
    }

    @Test
    void shouldReportTheEffectOfALostMessageOnItsTransaction() throws Exception {
        writeJournal();
        overwrite(offsetOf("second bill"), "S");

        CliResult verify = journal("verify");

        assertEquals(CliExitCode.FAILED, verify.exitCode());
        assertContains(verify, "isIntact=true type=TransactionCommitted");
        assertContains(verify, "isIntact=false type=MessageAdded messages=N queues=bills");
    }

    @Test
    void shouldNotMistakeATornTailForCorruption() throws Exception {
        try (EponaBroker broker = startBroker()) {
            JournalFiles.fill(broker);
            Path copy = Files.createDirectories(directory.resolve("copy"));
            Files.copy(segment(), copy.resolve(SEGMENT));
        }
        Path torn = directory.resolve("copy").resolve(SEGMENT);
        Files.copy(torn, segment(), StandardCopyOption.REPLACE_EXISTING);
        String content = Files.readString(segment(), StandardCharsets.ISO_8859_1);
        int last = content.length();
        while (content.charAt(last - 1) == 0) {
            last--;
        }
        JournalFiles.flip(segment(), last - 1);

        CliResult verify = journal("verify");

        assertEquals(CliExitCode.OK, verify.exitCode(), () -> text(verify.out()) + text(verify.err()));
        assertContains(verify, "torn tail, not damage");
        assertContains(verify, "OK: ");
    }

    @Test
    void shouldReadTheJournalOfARunningBroker() throws Exception {
        try (EponaBroker broker = startBroker()) {
            JournalFiles.fill(broker);
            AtomicBoolean isRead = new AtomicBoolean();
            Thread sender = new Thread(() -> {
                try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
                    while (!isRead.get()) {
                        context.createProducer().send(context.createQueue("busy"), "x".repeat(2_000));
                    }
                }
            });
            sender.start();

            CliResult verify = journal("verify");
            CliResult stats = journal("stats", "--json");

            isRead.set(true);
            sender.join(TIMEOUT_MS);
            assertFalse(sender.isAlive());
            assertEquals(CliExitCode.OK, verify.exitCode(), () -> text(verify.out()) + text(verify.err()));
            assertEquals(CliExitCode.OK, stats.exitCode());
            assertContains(stats, "\"name\":\"orders\",\"added\":3,\"removed\":1,\"live\":2}");
        }
    }

    @Test
    void shouldCountMessagesPerQueue() throws Exception {
        writeJournal();

        CliResult stats = journal("stats");
        CliResult json = journal("stats", "--json");

        assertEquals(CliExitCode.OK, stats.exitCode());
        assertTrue(stats.out().stream().anyMatch(l -> l.matches("\\s+3\\s+1\\s+2\\s+orders")), stats.out()::toString);
        assertTrue(stats.out().stream().anyMatch(l -> l.matches("MessageAdded\\s+5\\s.*")), stats.out()::toString);
        JsonCheck.assertObjects(1, json.out());
        assertContains(json, "\"liveMessages\":4,");
        assertContains(json, "\"name\":\"bills\",\"added\":2,\"removed\":0,\"live\":2}");
    }

    @Test
    void shouldFilterTheDumpAndPrintBodiesOnlyOnRequest() throws Exception {
        writeJournal();

        CliResult dump = journal("dump", "--type", "MessageAdded");
        CliResult bodies = journal("dump", "--json", "--bodies", "--type", "MessageAdded,MessagesRemoved,Batch");

        assertEquals(CliExitCode.OK, dump.exitCode());
        assertEquals(5, dump.out().size());
        assertContains(dump, " persistent=true priority=7 ");
        assertFalse(text(dump.out()).contains("first order"), dump.out()::toString);
        JsonCheck.assertObjects(bodies.out().size(), bodies.out());
        assertContains(bodies, "\"body\":\"first order\"");
        assertContains(bodies, "\"type\":\"Batch\",\"syncedPosition\":");
        String position = dump.out().get(2).split(" ")[0];
        CliResult range = journal("dump", "--type", "MessageAdded", "--to", position);
        assertEquals(dump.out().subList(0, 2), range.out());
    }

    @Test
    void shouldDescribeAnInvalidCommandLine() throws Exception {
        CliResult type = journal("dump", "--type", "MesageAdded");
        CliResult none = journal("stats");
        CliResult help = CliResult.run("", "journal", "--help");

        assertEquals(CliExitCode.USAGE, type.exitCode());
        assertTrue(text(type.err()).contains("did you mean MessageAdded?"), type.err()::toString);
        assertEquals(CliExitCode.FAILED, none.exitCode());
        assertTrue(text(none.err()).contains("no journal here: directory="), none.err()::toString);
        assertEquals(CliExitCode.OK, help.exitCode());
    }
}
