package io.epona.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.protocol.EponaUri;
import io.epona.server.cli.CliRun;
import io.epona.server.shell.CliExitCode;
import io.epona.tools.backup.BackupSource.SnapshotLostException;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.QueueBrowser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code epona backup} and {@code epona restore} against two embedded shards: the debits are on one, the credits on the other. */
@Tag("slow")
class ShardedBackupTest {
    private static final int CUTS = Boolean.getBoolean("epona.soak") ? 100 : 4;
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(90);

    @TempDir
    private Path directory;

    private final int[] ports = {Ports.next(), Ports.next()};
    private final EponaBroker[] shards = new EponaBroker[2];
    private final AtomicLong lastId = new AtomicLong();
    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private Path backup;

    @BeforeEach
    void startShards() throws Exception {
        backup = directory.resolve("backup");
        start(0, directory.resolve("data0"));
        start(1, directory.resolve("data1"));
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            admin.shards().add(uri(1), MoveOptions.DEFAULT);
            admin.shards().move("queue://credits", List.of(1), false, MoveOptions.DEFAULT);
        }
    }

    @AfterEach
    void stopShards() {
        Stream.of(shards).filter(shard -> shard != null).forEach(EponaBroker::close);
    }

    @Test
    void shouldRestoreABalancedLedgerFromBackupsTakenUnderLoad() throws Exception {
        AtomicBoolean isStopped = new AtomicBoolean();
        List<CompletableFuture<Void>> load = Stream.generate(() -> CompletableFuture.runAsync(
                        () -> transferUntil(isStopped::get), task -> new Thread(task, "transfers").start()))
                .limit(4)
                .toList();
        Set<String> confirmed = Set.of();
        try {
            for (int cut = 0; cut < CUTS; cut++) {
                int before = committed.size();
                await("transfers", () -> committed.size() > before + 20);
                confirmed = Set.copyOf(committed);
                succeed("backup", backup, "--url", uri(cut % 2));
                assertIsConsistent(restore(0, cut, "--with-all-shards"), restore(1, cut, "--with-all-shards"));
            }
        } finally {
            isStopped.set(true);
            load.forEach(CompletableFuture::join);
        }

        start(0, restored(0, CUTS - 1));
        start(1, restored(1, CUTS - 1));
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            await(
                    "transactions in doubt",
                    () -> admin.shards().status().shards().stream()
                            .allMatch(shard -> shard.isReachable() && shard.inDoubt() == 0));
        }
        assertEquals(browse("debits"), browse("credits"));
        assertTrue(browse("debits").containsAll(confirmed));
    }

    /** Shard 0 decides: it has committed whatever shard 1 has, which has at least prepared whatever shard 0 has committed. */
    private static void assertIsConsistent(Path coordinator, Path other) {
        List<String> debits = run("journal", "export", coordinator).out();
        List<String> credits = run("journal", "export", other).out();

        assertTrue(ids(debits, false).containsAll(ids(credits, false)), "a credit lacks its debit");
        assertTrue(ids(credits, true).containsAll(ids(debits, false)), "a debit lacks its credit");
    }

    private static Set<String> ids(List<String> export, boolean withPrepared) {
        return export.stream()
                .filter(line -> line.contains("\"body\":") && (withPrepared || !line.contains("\"branch\":")))
                .map(line -> line.replaceAll(".*\"body\":\"(\\d+)\".*", "$1"))
                .collect(Collectors.toSet());
    }

    @Test
    void shouldConfirmNothingDuringAHoldAndRejectItOnceItHasTimedOut() throws Exception {
        BrokerUriAndCredentials login = new BrokerUriAndCredentials(EponaUri.parse(uri(1)), Credentials.of(null, null));
        try (RemoteBackupSource source = new RemoteBackupSource(login);
                JMSContext context = new EponaConnectionFactory(uri(1)).createContext()) {
            context.createProducer().send(context.createQueue("credits"), "before");
            assertTrue(
                    assertThrows(IOException.class, source::begin).getMessage().contains("backed up together"));
            long snapshot = source.beginHeld().id();

            context.createProducer().send(context.createQueue("credits"), "after");

            assertThrows(SnapshotLostException.class, () -> source.endHold(snapshot));
        }
    }

    @Test
    void shouldKeepThePreviousCutIfAShardIsUnreachableOrHasLostItsData() throws Exception {
        transferOnce();
        succeed("backup", backup, "--url", uri(0));
        String intact = succeed("backup", "--verify", backup);
        transferOnce();

        shards[1].close();
        fail(
                CliExitCode.FAILED,
                "a backup needs all shards: shard=1 address=" + uri(1),
                "backup",
                backup,
                "--url",
                uri(0));
        start(1, directory.resolve("empty"));
        fail(CliExitCode.FAILED, "is not that shard", "backup", backup, "--url", uri(0));

        assertTrue(
                intact.matches(
                        "backup is intact: shard=0 .* messages=1 .*\nbackup is intact: shard=1 .* messages=1 .*"),
                intact);
        assertEquals(intact, succeed("backup", "--verify", backup));
    }

    @Test
    void shouldRestoreOneShardOnlyIfTheOperatorSaysWhatBecomesOfTheOthers() throws Exception {
        transferOnce();
        succeed("backup", backup, "--url", uri(0));
        Path data = directory.resolve("restored");

        fail(CliExitCode.USAGE, "shards=[0, 1]", "restore", backup, "--data", data);
        fail(CliExitCode.USAGE, "shards=[0, 1]", "restore", backup, "--data", data, "--shard", 2, "--alone");
        fail(CliExitCode.USAGE, "restored alone", "restore", backup, "--data", data, "--shard", 1);
        fail(CliExitCode.USAGE, "one shard's part", "restore", backup.resolve("shard-1"), "--data", data);
        assertFalse(Files.exists(data));

        start(1, restore(1, 0, "--with-all-shards"));
        fail(CliExitCode.FAILED, "restored without the others", "backup", directory.resolve("next"), "--url", uri(0));

        start(1, restore(1, 1, "--alone"));
        transferOnce();
        assertEquals(Set.of("1", "2"), browse("credits"));
        fail(CliExitCode.FAILED, "from before a restore", "backup", backup, "--url", uri(0));
    }

    @Test
    void shouldFollowTheShardsThatAreAddedAndDrained() throws Exception {
        try (EponaBroker third = EponaBroker.builder()
                        .dataDirectory(directory.resolve("data2"))
                        .port(0)
                        .start();
                EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            succeed("backup", backup, "--url", uri(0));
            admin.shards().add(third.uri(), MoveOptions.DEFAULT);
            assertTrue(succeed("backup", backup, "--url", uri(1), "--json").contains("{\"shard\":2,\"origin\":"));

            admin.shards().drain(2, MoveOptions.DEFAULT);
            succeed("backup", backup, "--url", uri(0));
            assertFalse(Files.exists(backup.resolve("shard-2")));

            admin.shards().drain(1, MoveOptions.DEFAULT);
            fail(CliExitCode.FAILED, "backup of several shards", "backup", backup, "--url", uri(0));
            succeed("backup", directory.resolve("single"), "--url", uri(0));
            succeed("restore", directory.resolve("single"), "--data", directory.resolve("restored"));
        }
    }

    private String uri(int shard) {
        return "epona://127.0.0.1:" + ports[shard];
    }

    private void start(int shard, Path data) throws Exception {
        if (shards[shard] != null) {
            shards[shard].close();
        }
        shards[shard] =
                EponaBroker.builder().dataDirectory(data).port(ports[shard]).start();
    }

    private Path restored(int shard, int cut) {
        return directory.resolve("restored-" + shard + "-" + cut);
    }

    private Path restore(int shard, int cut, String confirmation) {
        succeed("restore", backup, "--shard", shard, "--data", restored(shard, cut), confirmation);
        return restored(shard, cut);
    }

    private void transferOnce() {
        transferUntil(() -> true);
    }

    private void transferUntil(BooleanSupplier isDone) {
        try (JMSContext context = new EponaConnectionFactory(uri(0)).createContext(JMSContext.SESSION_TRANSACTED)) {
            do {
                String id = Long.toString(lastId.incrementAndGet());
                context.createProducer()
                        .send(context.createQueue("debits"), id)
                        .send(context.createQueue("credits"), id);
                context.commit();
                committed.add(id);
            } while (!isDone.getAsBoolean());
        }
    }

    private Set<String> browse(String queue) throws JMSException {
        Set<String> ids = new HashSet<>();
        try (JMSContext context = new EponaConnectionFactory(uri(0)).createContext();
                QueueBrowser browser = context.createBrowser(context.createQueue(queue))) {
            for (Enumeration<?> all = browser.getEnumeration(); all.hasMoreElements(); ) {
                assertTrue(ids.add(((Message) all.nextElement()).getBody(String.class)), "duplicate");
            }
        }
        return ids;
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long startNs = System.nanoTime();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - startNs < DEADLINE_NS, "timed out: " + what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private static CliRun run(Object... arguments) {
        return CliRun.run("", Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    }

    private static String succeed(Object... arguments) {
        CliRun run = run(arguments);
        assertEquals(CliExitCode.OK, run.exitCode(), run::toString);
        return String.join("\n", run.out());
    }

    private static void fail(int exitCode, String error, Object... arguments) {
        CliRun run = run(arguments);
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.err().toString().contains(error), run::toString);
    }
}
