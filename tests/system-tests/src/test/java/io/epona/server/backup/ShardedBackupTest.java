package io.epona.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.server.cli.CliResult;
import io.epona.server.shell.CliExitCode;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Full;
import io.epona.testing.Soak;
import io.epona.tools.backup.BackupSource.SnapshotLostException;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.QueueBrowser;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code epona backup} and {@code epona restore} against two embedded shards: the debits are on one, the credits on the
 * other.
 */
@Full
class ShardedBackupTest {
    private static final int CUTS = Soak.IS_ON ? 100 : 4;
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

    /**
     * Shard 0 decides: it has committed whatever shard 1 has, which has at least prepared whatever shard 0 has
     * committed.
     */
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
    void shouldRollBackABranchThatOnlySomeShardsHadPreparedWhenAllAreRestored() throws Exception {
        transferOnce();
        Xid partial = xid("partial");
        try (XAJMSContext both = new EponaXAConnectionFactory(uri(0)).createXAContext();
                XAJMSContext first = new EponaXAConnectionFactory(uri(0) + "?shardRouting=0").createXAContext();
                XAJMSContext second = new EponaXAConnectionFactory(uri(1) + "?shardRouting=0").createXAContext()) {
            prepareTransfer(both, "whole");
            // The state between the two prepares of a client that routes
            first.getXAResource().start(partial, XAResource.TMNOFLAGS);
            assertNotNull(first.createConsumer(first.createQueue("debits")).receive(30_000));
            first.createProducer().send(first.createQueue("debits"), "spilled".repeat(200_000));
            first.getXAResource().end(partial, XAResource.TMSUCCESS);
            first.getXAResource().prepare(partial);
            second.getXAResource().start(partial, XAResource.TMNOFLAGS);
            second.createProducer().send(second.createQueue("credits"), "partial");
            second.getXAResource().end(partial, XAResource.TMSUCCESS);

            succeed("backup", backup, "--url", uri(0));

            second.getXAResource().rollback(partial);
            first.getXAResource().rollback(partial);
            both.getXAResource().rollback(xid("whole"));
        }

        start(0, restore(0, 0, "--alone"));
        try (XAJMSContext alone = new EponaXAConnectionFactory(uri(0) + "?shardRouting=0").createXAContext()) {
            assertEquals(Set.of(xid("whole"), partial), inDoubt(alone));
        }
        succeed("journal", "verify", restore(0, 1, "--with-all-shards"));
        start(0, restored(0, 1));
        start(1, restore(1, 1, "--with-all-shards"));
        assertEquals(Set.of(xid("whole")), commitInDoubt());
        assertEquals(Set.of("1", "whole"), browse("debits"));
        assertEquals(Set.of("1", "whole"), browse("credits"));
        succeed("backup", directory.resolve("next"), "--url", uri(0));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void shouldPrepareABranchThatARestartHasLostOnlyIfNoBackupLacksIt(boolean isBackedUp, boolean isRestartedAgain)
            throws Exception {
        succeed("backup", directory.resolve("earlier"), "--url", uri(0));
        Xid xid = xid("lost");
        try (FrameProxy proxy = new FrameProxy(ports[1]);
                XAJMSContext both =
                        new EponaXAConnectionFactory(proxy.uri() + "?resumeTimeoutMs=90000").createXAContext()) {
            XAResource resource = both.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            both.createProducer().send(both.createQueue("debits"), "m").send(both.createQueue("credits"), "m");
            resource.end(xid, XAResource.TMSUCCESS);
            // Only shard 0 gets the prepare.
            proxy.rule((_, template, frame) -> {
                if (template == CompleteBranchDecoder.TEMPLATE_ID) {
                    frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
                }
                return frame.limit();
            });
            FutureTask<Integer> prepare = new FutureTask<>(() -> resource.prepare(xid));
            new Thread(prepare, "prepare").start();
            try (XAJMSContext first = new EponaXAConnectionFactory(uri(0) + "?shardRouting=0").createXAContext()) {
                await("prepared on shard 0", () -> inDoubt(first).contains(xid));
            }
            proxy.leadTo(Ports.next());
            start(1, directory.resolve("data1"));
            if (isBackedUp) {
                succeed("backup", backup, "--url", uri(0));
            }
            if (isRestartedAgain) {
                start(1, directory.resolve("data1"));
            }

            proxy.rule(FrameProxy.ALL);
            proxy.leadTo(ports[1]);

            if (isBackedUp) {
                Throwable failure = assertThrows(ExecutionException.class, () -> prepare.get(90, TimeUnit.SECONDS));
                assertEquals(XAException.XA_RBCOMMFAIL, ((XAException) failure.getCause()).errorCode);
            } else {
                assertEquals(XAResource.XA_OK, prepare.get(90, TimeUnit.SECONDS));
                resource.commit(xid, false);
            }
        }
        assertEquals(isBackedUp ? Set.of() : Set.of("m"), browse("debits"));
        assertEquals(browse("debits"), browse("credits"));
    }

    @Test
    void shouldRestoreOnlyWholeBranchesFromABackupTakenUnderXaLoad() throws Exception {
        AtomicBoolean isStopped = new AtomicBoolean();
        List<CompletableFuture<Void>> load = Stream.generate(() -> CompletableFuture.runAsync(
                        () -> transferWithXaUntil(isStopped), task -> new Thread(task, "transfers").start()))
                .limit(8)
                .toList();
        try {
            await("transfers", () -> committed.size() > 20);
            succeed("backup", backup, "--url", uri(0));
        } finally {
            isStopped.set(true);
            load.forEach(CompletableFuture::join);
        }

        start(0, restore(0, 0, "--with-all-shards"));
        start(1, restore(1, 0, "--with-all-shards"));
        commitInDoubt();

        assertEquals(browse("debits"), browse("credits"));
    }

    private void transferWithXaUntil(AtomicBoolean isStopped) {
        try (XAJMSContext context = new EponaXAConnectionFactory(uri(0)).createXAContext()) {
            while (!isStopped.get()) {
                String id = Long.toString(lastId.incrementAndGet());
                prepareTransfer(context, id);
                context.getXAResource().commit(xid(id), false);
                committed.add(id);
            }
        } catch (XAException e) {
            throw new AssertionError(e);
        }
    }

    private Xid xid(String id) {
        return BranchXid.of(1, (directory.getFileName() + id).getBytes(StandardCharsets.UTF_8), new byte[0]);
    }

    private void prepareTransfer(XAJMSContext context, String id) throws XAException {
        context.getXAResource().start(xid(id), XAResource.TMNOFLAGS);
        context.createProducer().send(context.createQueue("debits"), id).send(context.createQueue("credits"), id);
        context.getXAResource().end(xid(id), XAResource.TMSUCCESS);
        context.getXAResource().prepare(xid(id));
    }

    private static Set<Xid> inDoubt(XAJMSContext context) throws XAException {
        return Stream.of(context.getXAResource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN))
                .map(BranchXid::of)
                .collect(Collectors.toSet());
    }

    /** Recovers like a transaction manager whose log has the commit of every branch, and returns these. */
    private Set<Xid> commitInDoubt() throws XAException {
        try (XAJMSContext context = new EponaXAConnectionFactory(uri(0)).createXAContext()) {
            Set<Xid> found = inDoubt(context);
            for (Xid xid : found) {
                context.getXAResource().commit(xid, false);
            }
            return found;
        }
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
        succeed("shards", "resume", "--url", uri(0));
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

    private static CliResult run(Object... arguments) {
        return CliResult.run("", Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    }

    private static String succeed(Object... arguments) {
        CliResult run = run(arguments);
        assertEquals(CliExitCode.OK, run.exitCode(), run::toString);
        return String.join("\n", run.out());
    }

    private static void fail(int exitCode, String error, Object... arguments) {
        CliResult run = run(arguments);
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.err().toString().contains(error), run::toString);
    }
}
