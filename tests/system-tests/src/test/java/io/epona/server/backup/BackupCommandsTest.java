package io.epona.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliResult;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import io.epona.tools.backup.BackupDirectoryLock;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** {@code epona backup} and {@code epona restore} against an embedded broker. */
@Extended
class BackupCommandsTest {
    private static final List<String> ORDERS = List.of("first order", "second order", "third order");
    private static final long RECEIVE_TIMEOUT_MS = 30_000;

    @TempDir
    private Path directory;

    private Path backup;
    private Path restored;

    @BeforeEach
    void chooseDirectories() {
        backup = directory.resolve("backup");
        restored = directory.resolve("restored");
    }

    @Test
    void shouldBackUpVerifyAndRestore() throws Exception {
        try (EponaBroker broker = brokerWithOrders()) {
            String first = succeed("backup", backup, "--url", broker.uri());
            assertTrue(
                    first.matches("backup is complete: origin=broker-\\w+ time=\\S+ messages=3 bytes=(\\d+)"
                            + " copiedBytes=\\1"),
                    first);
            assertTrue(
                    succeed("backup", backup, "--url", broker.uri(), "--json").contains("\"messages\":3"));
            CliResult.run("too late\n", "send", "queue://orders", "--url", broker.uri());
        }

        assertTrue(succeed("backup", "--verify", backup).startsWith("backup is intact: "));
        succeed("restore", backup, "--data", restored);

        succeed("journal", "verify", restored);
        try (EponaBroker broker = on(restored).start()) {
            assertEquals(
                    ORDERS,
                    run("receive", "queue://orders", "--url", broker.uri(), "--count", 3)
                            .out());
            fail("from before a restore", "backup", backup, "--url", broker.uri());
            assertTrue(succeed("backup", directory.resolve("next"), "--url", broker.uri())
                    .contains(" messages=0 "));
        }
    }

    @Test
    void shouldReportTheTimeOfTheLastBackupOnlyIfItWasCompleted() throws Exception {
        takeBackup();
        try (EponaBroker other = on(directory.resolve("other")).start()) {
            fail("backup of another broker", "backup", backup, "--url", other.uri());
            assertEquals(0L, lastBackupMs(other));

            String result = succeed("backup", directory.resolve("next"), "--url", other.uri());

            assertEquals(
                    Instant.parse(result.replaceAll(".* time=(\\S+) .*", "$1")).toEpochMilli(), lastBackupMs(other));
        }
    }

    private static Object lastBackupMs(EponaBroker broker) throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            return BrokerStatusSnapshot.status(admin).get("lastBackupMs");
        }
    }

    @Test
    void shouldRestoreRecordsThatSpanSeveralBlocksOfTheCopy() throws Exception {
        List<String> bodies = List.of("a".repeat(700_000), "b", "c".repeat(300_001));
        try (EponaBroker broker = on(directory.resolve("data")).start()) {
            CliResult.run(String.join("\n", bodies), "send", "queue://large", "--url", broker.uri());
            succeed("backup", backup, "--url", broker.uri());
        }

        succeed("restore", backup, "--data", restored);

        try (EponaBroker broker = on(restored).start()) {
            assertEquals(
                    bodies,
                    run("receive", "queue://large", "--url", broker.uri(), "--count", 3)
                            .out());
        }
    }

    @Test
    void shouldNotReplaceABackupWithAnOlderCopyOfTheDataDirectory() throws Exception {
        takeBackup();
        Path data = directory.resolve("data");
        Path copy = directory.resolve("copy");
        for (Path file : tree(data)) {
            Files.copy(file, copy.resolve(data.relativize(file)));
        }
        takeBackup();

        try (EponaBroker broker = on(copy).start()) {
            fail("does not continue this backup", "backup", backup, "--url", broker.uri());
            CliResult.run("another order\n".repeat(50), "send", "queue://orders", "--url", broker.uri());
            fail("does not continue this backup", "backup", backup, "--url", broker.uri());
        }
    }

    @Test
    void shouldKeepMessagesFromOtherUsersOfTheMachine() throws Exception {
        assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"));
        Path export = directory.resolve("export.jsonl");

        takeBackup();
        succeed("restore", backup, "--data", restored);
        fail("not in the journal", "journal", "export", restored, "--file", export, "--queue", "typo");
        succeed("journal", "export", restored, "--file", export);

        for (Path path : List.of(
                backup,
                file(backup, ".epb"),
                file(backup, ".manifest"),
                restored,
                restored.resolve("journal"),
                file(restored, ".epj"),
                export)) {
            String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
            assertTrue(mode.matches("rw..-.---"), path + " " + mode);
        }
        fail("overwrites nothing", "journal", "export", restored, "--file", export);
        assertTrue(Files.readString(export).contains("third order"));
    }

    @Test
    void shouldCreateNoDirectoryWhosePathLooksMisread() throws Exception {
        try (EponaBroker broker = brokerWithOrders()) {
            succeed("backup", backup, "--url", broker.uri());
            for (String name : List.of("$BACKUPS", "'quoted'")) {
                Path path = directory.resolve(name).resolve("epona");

                assertUsageError("looks misread", "backup", path, "--url", broker.uri());
                assertUsageError("looks misread", "restore", backup, "--data", path);
                assertUsageError("looks misread", "journal", "import", path);
                assertUsageError("looks misread", "journal", "repair", directory.resolve("data"), "--to", path);

                assertFalse(Files.exists(path.getParent()));
            }
        }
    }

    @Test
    void shouldStartNoBackupInsideADataDirectory() throws Exception {
        Path inside = directory.resolve("data/backups/epona");
        try (EponaBroker broker = brokerWithOrders()) {
            assertUsageError("inside a data directory", "backup", inside, "--url", broker.uri());
            assertFalse(Files.exists(inside.getParent()));

            succeed("backup", directory.resolve("data/../backup"), "--url", broker.uri());
            CliResult continued =
                    run("backup", Files.move(backup, directory.resolve("data/backup")), "--url", broker.uri());
            assertEquals(0, continued.exitCode(), continued::toString);
            assertTrue(continued.err().toString().contains("inside a data directory"), continued::toString);
        }
    }

    @Test
    void shouldSayWhyAPathLooksMisread() {
        assertUsageError("quotes are part of it", "restore", backup, "--data", directory.resolve("'/volume'"));
        assertUsageError("a variable was not expanded", "restore", backup, "--data", directory.resolve("$DATA"));
    }

    @Test
    void shouldNotRestoreInsideABackupOrADataDirectory() throws Exception {
        takeBackup();
        List<Path> before = tree(directory);

        assertUsageError("inside a backup", "restore", backup, "--data", backup.resolve("d"));
        assertUsageError("inside a data directory", "restore", backup, "--data", directory.resolve("data/sub/d"));

        assertEquals(before, tree(directory));
        succeed("restore", backup, "--data", backup.resolve("../restored"));
    }

    private static void assertUsageError(String reason, Object... arguments) {
        CliResult refused = run(arguments);
        assertEquals(2, refused.exitCode(), refused::toString);
        assertTrue(refused.err().toString().contains(reason), refused::toString);
    }

    @Test
    void shouldPrintAFailureAsJson() throws Exception {
        takeBackup();
        Files.delete(file(backup, ".epb"));

        for (CliResult run : List.of(
                run("backup", "--verify", backup, "--json"), run("restore", backup, "--data", restored, "--json"))) {
            assertEquals(CliExitCode.FAILED, run.exitCode());
            assertTrue(
                    run.out().getFirst().startsWith("{\"error\":\"backup is damaged, a file is missing"),
                    run::toString);
        }
    }

    @Test
    void shouldServeClientsThatAreAheadOfTheRestoredBroker() throws Exception {
        int port = Ports.next();
        EponaBroker broker = on(directory.resolve("data")).port(port).start();
        EponaConnectionFactory factory = new EponaConnectionFactory(broker.uri());
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, "in the backup");
            context.commit();
            succeed("backup", backup, "--url", broker.uri());
            context.createProducer().send(orders, "lost");
            context.commit();
            JMSConsumer consumer = context.createConsumer(orders);
            assertEquals("in the backup", consumer.receiveBody(String.class, RECEIVE_TIMEOUT_MS));
            assertEquals("lost", consumer.receiveBody(String.class, RECEIVE_TIMEOUT_MS));
            context.commit();
            broker.close();

            succeed("restore", backup, "--data", restored);
            broker = on(restored).port(port).start();

            context.createProducer().send(orders, "after the restore");
            context.commit();
            assertEquals("in the backup", consumer.receiveBody(String.class, RECEIVE_TIMEOUT_MS));
            assertEquals("after the restore", consumer.receiveBody(String.class, RECEIVE_TIMEOUT_MS));
        } finally {
            broker.close();
        }
    }

    @Test
    void shouldRestoreAnEmptyBroker() throws Exception {
        try (EponaBroker broker = on(directory.resolve("data")).start()) {
            succeed("backup", backup, "--url", broker.uri());
        }
        Files.createDirectories(restored.resolve("lost+found"));

        assertTrue(succeed("restore", backup, "--data", restored).contains(" messages=0 "));

        on(restored).start().close();
    }

    @Test
    void shouldNotRestoreOverExistingData() throws Exception {
        takeBackup();
        Path data = directory.resolve("data");
        List<Path> before = tree(data);

        fail("data directory is not empty", "restore", backup, "--data", data);

        assertEquals(before, tree(data));
    }

    @ParameterizedTest
    @ValueSource(strings = {"flip", "truncate", "delete"})
    void shouldRecogniseDamageInEveryFile(String damage) throws Exception {
        takeBackup();
        for (Path file : List.of(file(backup, ".epb"), file(backup, ".manifest"))) {
            byte[] content = Files.readAllBytes(file);
            byte[] flipped = content.clone();
            flipped[flipped.length / 2] ^= 1;
            Files.delete(file);
            if (!damage.equals("delete")) {
                Files.write(file, damage.equals("flip") ? flipped : Arrays.copyOf(content, content.length - 1));
            }

            fail(file.getFileName().toString(), "backup", "--verify", backup);
            fail(file.getFileName().toString(), "restore", backup, "--data", restored);

            assertFalse(Files.exists(restored.resolve("journal")));
            Files.write(file, content);
        }
    }

    @Test
    void shouldStartNoBrokerOnAnUnfinishedRestoreAndLetItBeRepeated() throws Exception {
        takeBackup();
        succeed("restore", backup, "--data", restored);
        Files.move(restored.resolve("journal"), restored.resolve("journal.unfinished"));
        Files.writeString(restored.resolve("journal.unfinished/backup.tmp"), "half a segment");

        assertRefused(restored, "restore or repair into this directory has not finished");

        assertTrue(succeed("restore", backup, "--data", restored).contains(" messages=3 "));
        on(restored).start().close();
    }

    @Test
    void shouldLeaveTheTargetAloneIfThePathHasNoBackup() throws Exception {
        Path data = directory.resolve("data");
        on(data).start().close();

        fail("no backup here", "restore", directory.resolve("missing"), "--data", restored);
        fail(".manifest", "restore", Files.createDirectories(backup), "--data", restored);
        fail("site", "restore", data, "--until", "latest", "--data", restored);

        assertFalse(Files.exists(restored));
    }

    @Test
    void shouldStartNoBrokerOnTheBackupItself() throws Exception {
        takeBackup();

        assertRefused(backup, "epona restore");
    }

    @Test
    void shouldSalvageADamagedBackupAsTheManualSays() throws Exception {
        takeBackup();
        Path salvage = Files.createDirectory(directory.resolve("salvage"));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(backup, "*.epb")) {
            for (Path file : files) {
                String damaged =
                        Files.readString(file, StandardCharsets.ISO_8859_1).replace("first order", "First order");
                String name = file.getFileName().toString().substring(0, 16) + ".epj";
                Files.writeString(salvage.resolve(name), damaged, StandardCharsets.ISO_8859_1);
            }
        }

        assertEquals(
                CliExitCode.INCOMPLETE,
                run("journal", "repair", salvage, "--to", restored).exitCode());

        try (EponaBroker broker = on(restored).start()) {
            assertEquals(
                    ORDERS.subList(1, 3),
                    run("receive", "queue://orders", "--url", broker.uri(), "--count", 2)
                            .out());
        }
    }

    @Test
    void shouldKeepThePreviousBackupOnceIfTheBrokersJournalIsDamaged() throws Exception {
        try (EponaBroker broker = brokerWithOrders()) {
            succeed("backup", backup, "--url", broker.uri());
            CliResult.run("bit rot\n", "send", "queue://orders", "--url", broker.uri());
            Path segment = directory.resolve("data/journal/0000000000000000.epj");
            int offset = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("bit rot");
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(new byte[] {'B'}), offset);
            }

            fail("only intact copy", "backup", backup, "--url", broker.uri());
            assertTrue(succeed("backup", "--verify", backup).contains(" messages=3 "));

            succeed("backup", backup, "--url", broker.uri());
        }
        assertTrue(succeed("backup", "--verify", backup).contains(" messages=4 "));
    }

    @Test
    void shouldRejectUnsuitableTargetsAndBrokers() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            fail("keeps its messages in memory", "backup", backup, "--url", broker.uri());
            fail("no complete backup here", "backup", "--verify", backup);
            fail("neither empty nor a backup", "backup", directory, "--url", broker.uri());
            fail("not a directory", "backup", "--verify", directory.resolve("missing"));
            Closeable lock = BackupDirectoryLock.acquire(backup);
            try (lock) {
                fail("another backup is writing", "backup", backup, "--url", broker.uri());
            }
        }
        assertEquals(
                CliExitCode.USAGE, run("backup", backup, "--url", "nonsense").exitCode());
    }

    @Test
    void shouldRequireAccessToAllMessagesAndAuditTheBackup() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        Path users = directory.resolve("users");
        for (String name : List.of("reader", "operator", "restricted", "backup")) {
            succeed(
                    "users",
                    "add",
                    name,
                    "--roles",
                    name,
                    "--file",
                    users,
                    "--password-file",
                    password,
                    "--iterations",
                    4096);
        }
        Path rights = Files.write(
                directory.resolve("rights"),
                List.of(
                        "deny restricted browse queue://payroll.#",
                        "allow operator,restricted,backup administer broker",
                        "allow reader,restricted,backup browse,receive queue://# topic://#"));
        Logger logger = (Logger) LoggerFactory.getLogger("epona.audit");
        ListAppender<ILoggingEvent> audit = new ListAppender<>();
        audit.start();
        logger.addAppender(audit);
        Level level = logger.getLevel();
        logger.setLevel(Level.INFO);
        try (EponaBroker broker =
                on(directory.resolve("data")).users(users).rights(rights).start()) {
            for (String name : List.of("reader", "operator", "restricted")) {
                fail(
                        "EPONA-6003",
                        "backup",
                        backup,
                        "--url",
                        broker.uri(),
                        "--user",
                        name,
                        "--password-file",
                        password);
            }
            succeed("backup", backup, "--url", broker.uri(), "--user", "backup", "--password-file", password);
        } finally {
            logger.detachAppender(audit);
            logger.setLevel(level);
        }
        assertEquals(
                List.of("backup started: user=backup", "backup ended: user=backup"),
                audit.list.stream()
                        .map(event -> event.getFormattedMessage().replaceAll(" from=.*", ""))
                        .filter(line -> line.startsWith("backup"))
                        .toList());
    }

    private static BrokerBuilder on(Path data) {
        return EponaBroker.builder().dataDirectory(data).port(0);
    }

    private EponaBroker brokerWithOrders() throws BrokerStartException {
        EponaBroker broker = on(directory.resolve("data")).start();
        CliResult.run(String.join("\n", ORDERS), "send", "queue://orders", "--url", broker.uri());
        return broker;
    }

    private void takeBackup() throws BrokerStartException {
        try (EponaBroker broker = brokerWithOrders()) {
            succeed("backup", backup, "--url", broker.uri());
        }
    }

    private static void assertRefused(Path data, String reason) {
        String message =
                assertThrows(BrokerStartException.class, on(data)::start).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private static List<Path> tree(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.sorted().toList();
        }
    }

    private static Path file(Path root, String suffix) throws IOException {
        return tree(root).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .findFirst()
                .orElseThrow();
    }

    private static CliResult run(Object... arguments) {
        return CliResult.run("", Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    }

    private static String succeed(Object... arguments) {
        CliResult run = run(arguments);
        assertEquals(CliExitCode.OK, run.exitCode(), run::toString);
        return String.join("\n", run.out());
    }

    private static void fail(String error, Object... arguments) {
        CliResult run = run(arguments);
        assertEquals(CliExitCode.FAILED, run.exitCode(), run::toString);
        assertTrue(run.err().getLast().contains(error), run::toString);
    }
}
