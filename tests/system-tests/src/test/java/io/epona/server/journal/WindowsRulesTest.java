package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.files.JournalIntegrityCheck;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.jms.EponaConnectionFactory;
import io.epona.journal.WindowsFileSystem;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.JournalFiles;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker and the tools rename and delete nothing that Windows would not let them. */
class WindowsRulesTest {
    private static final long TIMEOUT_MS = 30_000;

    private final WindowsFileSystem windows = new WindowsFileSystem();

    @TempDir
    private Path directory;

    private Path at(String name) {
        return windows.pathOf(directory.resolve(name));
    }

    private EponaBroker start(String name) throws Exception {
        return EponaBroker.builder()
                .dataDirectory(at(name))
                .port(0)
                .journal(journal -> journal.segmentLength(256 * 1024))
                .start();
    }

    /** A word that starts with @ is a path in the test's directory. */
    private void run(int exitCode, String command) {
        CliResult run = CliResult.run(
                windows,
                "",
                Stream.of(command.split(" "))
                        .map(word ->
                                word.startsWith("@") ? at(word.substring(1)).toString() : word)
                        .toArray(String[]::new));
        assertEquals(exitCode, run.exitCode(), run::toString);
    }

    /** Leaves one message, after enough others for segments to be dropped and recycled. */
    private static void fill(EponaBroker broker) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext();
                JMSConsumer churn = context.createConsumer(context.createQueue("churn"))) {
            context.createProducer().send(context.createQueue("q"), "kept");
            for (int i = 0; i < 20; i++) {
                context.createProducer().send(context.createQueue("churn"), new byte[100_000]);
                churn.receive(TIMEOUT_MS);
            }
        }
    }

    private void assertHasTheMessage(String name) throws Exception {
        try (EponaBroker broker = start(name);
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            assertEquals(
                    "kept", context.createConsumer(context.createQueue("q")).receiveBody(String.class, TIMEOUT_MS));
        }
    }

    private static List<Path> list(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void shouldDetectPlantedViolations() throws IOException {
        Path file = Files.createFile(Files.createDirectory(at("folder")).resolve("file"));
        Path draft = Files.createFile(at("draft"));
        FileChannel open = FileChannel.open(file);
        try (open) {
            assertThrows(AccessDeniedException.class, () -> Files.move(at("folder"), at("renamed")));
            assertThrows(AccessDeniedException.class, () -> Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE));
            Files.delete(file);
            assertThrows(AccessDeniedException.class, () -> Files.createFile(file));
            assertThrows(AccessDeniedException.class, () -> Files.delete(at("folder")));
        }
        Files.move(at("folder"), at("renamed"));
    }

    @Test
    void shouldBackUpAndRestore() throws Exception {
        try (EponaBroker broker = start("data")) {
            run(0, "backup @backup --url " + broker.uri());
            fill(broker);
            run(0, "backup @backup --url " + broker.uri());
        }

        run(0, "restore @backup --data @restored");

        assertEquals(List.of(at("restored/journal")), list(at("restored"), ""));
        assertHasTheMessage("restored");
    }

    @Test
    void shouldExportImportAndRepair() throws Exception {
        try (EponaBroker broker = start("data");
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createProducer()
                    .send(context.createQueue("q"), "kept")
                    .send(context.createQueue("other"), new byte[200_000])
                    .send(context.createQueue("other"), new byte[200_000]);
        }
        run(0, "journal export @data --file @export");
        run(0, "journal import @imported --file @export");
        assertHasTheMessage("imported");

        // A damaged segment header, so that the repair stages its files.
        List<Path> segments = list(directory.resolve("data/journal"), ".epj");
        JournalFiles.flip(segments.getFirst(), 16);
        run(4, "journal repair @data --to @repaired");

        assertTrue(segments.size() > 1, segments::toString);
        assertHasTheMessage("repaired");
    }

    @Test
    void shouldReplaceTheUsersFile() throws Exception {
        Files.writeString(at("password"), "correct horse");

        run(0, "users add first --file @users --password-file @password");
        run(0, "users add second --file @users --password-file @password");

        assertTrue(Files.readString(at("users")).contains("second"));
    }

    @Test
    void shouldEditTheUsersFileWhileABrokerReadsIt() throws Exception {
        run(0, "users add first --file @users --certificate-only");

        try (FileChannel reading = FileChannel.open(at("users"))) {
            run(0, "users add second --file @users --certificate-only");

            assertEquals(Files.size(at("users")), reading.size());
        }

        assertTrue(Files.readString(at("users")).contains("second"));
    }

    @Test
    void shouldReplaceTheDirectoriesOfANode() throws Exception {
        start("node").close();
        try (EponaBroker source = start("source")) {
            fill(source);
        }
        NodeDataDirectories node = new NodeDataDirectories(0, at("node/cluster"), at("node/journal"));
        Closeable lock = NodeDataDirectories.lock(at("node/cluster"));
        try (lock) {
            node.claim();
            node.requireResync(new NodeResyncRequiredException(NodeResyncReason.DIVERGED, "planted"));
            node.createDraft();
            for (Path segment : list(at("source/journal"), ".epj")) {
                Files.copy(segment, node.journalDraft().resolve(segment.getFileName()));
            }
            JournalIntegrityCheck.run(node.journalDraft(), _ -> {});

            node.acceptDraft();
        }

        assertFalse(node.alarm().isEmpty());
        assertEquals(
                list(at("source/journal"), ".epj").size(),
                list(at("node/journal"), ".epj").size());
    }
}
