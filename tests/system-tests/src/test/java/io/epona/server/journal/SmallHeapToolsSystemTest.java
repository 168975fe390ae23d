package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import io.epona.testing.Soak;
import io.epona.testing.production.SmallDisk;
import jakarta.jms.Destination;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tools read what a broker holds, in less heap than it had, while their temporary directory fills up. Half of the
 * messages are in a queue with retention. The others are in two subscriptions, and come from large transactions, of
 * which as many again were rolled back. {@code -Psoak} has ten million messages; {@code -Depona.toolsBacklog=N} chooses
 * the number.
 */
@Full
class SmallHeapToolsSystemTest {
    private static final int COUNT = Integer.getInteger("epona.toolsBacklog", Soak.IS_ON ? 10_000_000 : 600_000);
    /** In MiB. An entry that is not paged takes 24 bytes or more. */
    private static final int HEAP = 10 + COUNT / 500_000;

    private static final int SMALL_TRANSACTION = 1_000;
    private static final int LARGE_TRANSACTION = 100_000;
    /** Room for the first pages only. */
    private static final long TEMPORARY_SIZE = 256 * 1024;

    @TempDir
    private static Path directory;

    private static Path data;
    private static Path temporary;
    private static SmallDisk disk;

    @BeforeAll
    static void fill() throws Exception {
        data = directory.resolve("data");
        temporary = directory.resolve("tmp");
        disk = SmallDisk.mount(temporary, TEMPORARY_SIZE);
        try (CliProcess broker = CliProcess.startWithHeap(
                HEAP + 26 + "m", "io.epona.server.cli.EponaCli", "run", "--data", data.toString(), "--port", "0")) {
            String uri = broker.awaitReady();
            try (EponaAdmin admin = EponaAdmin.connect(uri);
                    JMSContext context = new EponaConnectionFactory(uri).createContext(JMSContext.SESSION_TRANSACTED)) {
                admin.setQueueProperties("deep", true, Map.of("retentionMs", "86400000"));
                admin.setTopicProperties("wide", true, Map.of("retentionMs", "86400000"));
                context.createSharedDurableConsumer(context.createTopic("wide"), "one")
                        .close();
                context.createSharedDurableConsumer(context.createTopic("wide"), "two")
                        .close();
                for (int sent = 0; sent < COUNT / 2; sent += SMALL_TRANSACTION) {
                    send(context, context.createQueue("deep"), SMALL_TRANSACTION);
                    context.commit();
                }
                for (int sent = 0; sent < COUNT / 2; sent += LARGE_TRANSACTION) {
                    send(context, context.createTopic("wide"), LARGE_TRANSACTION);
                    context.rollback();
                    send(context, context.createTopic("wide"), LARGE_TRANSACTION);
                    context.commit();
                }
            }
            assertEquals(
                    0,
                    CliResult.exitCodeOf("backup", directory.resolve("backup").toString(), "--url", uri));
            assertEquals(0, broker.terminate());
        }
    }

    private static void send(JMSContext context, Destination destination, int count) {
        JMSProducer producer = context.createProducer().setDisableMessageID(true);
        for (int i = 0; i < count; i++) {
            producer.send(destination, context.createMessage());
        }
    }

    @AfterAll
    static void unmount() throws IOException {
        disk.close();
        try (Stream<Path> files = Files.list(temporary)) {
            assertEquals(List.of(), files.toList());
        }
    }

    @Test
    void shouldVerify() throws Exception {
        assertResult(0, "\"ok\":true", "journal", "verify", data, "--json");
    }

    @Test
    void shouldCount() throws Exception {
        assertResult(0, "\"liveMessages\":" + COUNT + ",", "journal", "stats", data, "--json");
    }

    @Test
    void shouldExportAndImportTwice() throws Exception {
        Path file = directory.resolve("export.jsonl");
        Path target = directory.resolve("imported");

        assertResult(0, "", "journal", "export", data, "--file", file);

        assertResult(0, "imported=" + COUNT + " leftOut=0", "journal", "import", target, "--file", file);
        assertResult(0, "imported=" + COUNT + " leftOut=0", "journal", "import", target, "--file", file);
    }

    @Test
    void shouldRestore() throws Exception {
        assertResult(0, "", "restore", directory.resolve("backup"), "--data", directory.resolve("restored"));
    }

    @Test
    void shouldRepairAndExportAJournalWithADamagedHeader() throws Exception {
        Path damaged = Files.createDirectory(directory.resolve("damaged"));
        try (Stream<Path> files = Files.list(data.resolve("journal"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".epj")).toList()) {
                Files.copy(file, damaged.resolve(file.getFileName()));
            }
        }
        try (Stream<Path> files = Files.list(damaged);
                FileChannel first =
                        FileChannel.open(files.sorted().findFirst().orElseThrow(), StandardOpenOption.WRITE)) {
            first.write(ByteBuffer.allocate(4), 0);
        }

        assertResult(4, "liveMessages=" + COUNT + " ", "journal", "repair", damaged, "--to", directory.resolve("copy"));
        assertResult(
                1,
                "rebuilt",
                "journal",
                "export",
                damaged,
                "--queue",
                "deep",
                "--file",
                directory.resolve("deep.jsonl"));
        try (Stream<String> lines = Files.lines(directory.resolve("deep.jsonl"))) {
            assertEquals(
                    COUNT / 2, lines.filter(line -> line.contains("bodyKind")).count());
        }
    }

    private static void assertResult(int exitCode, String text, Object... arguments) throws Exception {
        List<String> options = List.of(
                "-cp",
                CliProcess.productClassPath(),
                "-Xmx" + HEAP + "m",
                "-XX:MaxDirectMemorySize=" + (HEAP + 2) + "m",
                "-XX:+UseSerialGC",
                // The default keeps a third for young objects, and an import's live data nearly fills the rest.
                "-XX:NewRatio=6",
                "-XX:+ExitOnOutOfMemoryError",
                "-Djava.io.tmpdir=" + temporary);
        try (CliProcess tool = CliProcess.startOn(
                disk, options, Stream.of(arguments).map(Object::toString).toArray(String[]::new))) {
            // The class's timeout bounds this wait, which grows with the backlog.
            ProcessHandle.of(tool.pid()).ifPresent(process -> process.onExit().join());
            int actual = tool.exitCode();
            String output = tool.out() + " " + tool.err();
            assertEquals(exitCode, actual, output);
            assertTrue(output.contains(text) && !output.contains("cannot be paged"), output);
        }
    }
}
