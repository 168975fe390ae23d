package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.demo.LedgerLoad;
import io.epona.demo.ReleasedClient;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jvm.QuickJvm;
import io.epona.system.release.ReleasedBuild;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Upgrades a cluster of an earlier build node by node, while clients of both builds are at work. */
@Extended
class RollingUpgradeSystemTest {
    /** More than lies between two snapshots, so that each release takes one for the other. */
    private static final int SNAPSHOT_MIB = 20;

    /** So little that the leader's Raft log still has it, and the node does not resync. */
    private static final int CATCH_UP_MIB = 4;

    private final List<LedgerLoad> loads = new ArrayList<>();
    private ReleasedBuild release;
    private ProcessCluster cluster;
    private LogFillingClient traffic;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldUpgradeUnderLoadWithFailoversBetweenTheReleases() throws Exception {
        release = ReleasedBuild.assumeGiven();
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "cluster-faults").toAbsolutePath()), "upgrade");
        FaultLogClock.print("logs and data are in " + directory);
        try (ProcessCluster started = new ProcessCluster(directory, false);
                ReleasedClient oldClient = new ReleasedClient(release.jars())) {
            cluster = started;
            run(oldClient);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(e + "\nlogs and data are kept in " + directory, e);
        } finally {
            loads.forEach(LedgerLoad::close);
        }
        if (!FaultSettings.KEEPS_LOGS) {
            SystemCommands.deleteTree(directory);
        }
    }

    private void run(ReleasedClient oldClient) throws Exception {
        cluster.nodes.forEach(node -> node.install(cluster.java(node, release.jvmOptions())));
        cluster.start(FaultSettings.ofSystem().heartbeatTimeoutMs(), false);
        ClusterNodeProcess leader = awaitLeader();
        try (LogFillingClient opened = new LogFillingClient(cluster.uri())) {
            traffic = opened;
            loads.add(new LedgerLoad(oldClient.factory(cluster.uri()), "old."));
            loads.add(new LedgerLoad(new EponaConnectionFactory(cluster.uri()), "new."));
            traffic.pass(SNAPSHOT_MIB);
            upgrade(leader, cluster.others(leader));
            rejectDowngrade(cluster.others(awaitLeader()).getFirst());
            for (LedgerLoad load : loads) {
                FaultLogClock.print(
                        "ledger balances: longestPauseMs=" + load.takeLongestPauseMs() + " confirmed=" + load.finish());
            }
            traffic.expectKeptAt(cluster.uri());
            NodeJournalChecks.awaitReplication(cluster, traffic);
        }
        NodeJournalChecks.stopAndCompare(cluster);
    }

    /** @param last the first leader, which keeps the old release the longest */
    private void upgrade(ClusterNodeProcess last, List<ClusterNodeProcess> followers) throws Exception {
        ClusterNodeProcess first = followers.get(0);
        ClusterNodeProcess second = followers.get(1);
        restart(first, false);
        // Until the new format is activated, a node may be downgraded.
        restart(first, true);
        restart(first, false);
        FaultLogClock.print("a new leader needs an old follower");
        failOver(last, first, second);
        restart(second, false);
        FaultLogClock.print("an old leader needs a new follower");
        failOver(first, last, second);
        traffic.pass(SNAPSHOT_MIB);
        FaultLogClock.print("the old leader comes back as a follower of a new one");
        restart(last, true);
        traffic.pass(SNAPSHOT_MIB);
        NodeJournalChecks.awaitReplication(cluster, traffic);
        assertEquals(release.effectsVersion(), effectsVersion(), "activated while a node has the old release");
        restart(last, false);
        cluster.await("the new format is active", () -> effectsVersion() == EffectsSchemaVersions.SUPPORTED);
        cluster.awaitRejoin();
        restart(cluster.leader(), false);
    }

    /**
     * Kills the leader while the voter is down and behind. Only the successor has the whole log, so it must win the
     * election, and it commits nothing until the voter has caught up. All nodes keep their releases.
     *
     * @param leader is killed even if a spurious election has deposed it, which leads to the same outcome
     */
    private void failOver(ClusterNodeProcess leader, ClusterNodeProcess successor, ClusterNodeProcess voter)
            throws Exception {
        voter.terminate();
        traffic.pass(CATCH_UP_MIB);
        leader.kill();
        voter.start();
        cluster.await(successor + " leads", () -> isReady(successor));
        awaitProgress();
        leader.start();
        NodeJournalChecks.awaitReplication(cluster, traffic);
    }

    private void rejectDowngrade(ClusterNodeProcess node) throws Exception {
        node.terminate();
        node.install(cluster.java(node, release.jvmOptions()));
        node.note("downgrade");
        node.start();
        assertNotEquals(0, node.awaitExit(), "exit code of the old release");
        assertFalse(node.logged("written by a newer").isEmpty(), "the old release should say why it stops");
        start(node, false);
    }

    private void restart(ClusterNodeProcess node, boolean isOld) throws Exception {
        node.terminate();
        awaitProgress();
        start(node, isOld);
    }

    private void start(ClusterNodeProcess node, boolean isOld) throws IOException {
        node.install(cluster.java(node, isOld ? release.jvmOptions() : QuickJvm.options()));
        node.note(isOld ? "old release" : "new release");
        node.start();
        NodeJournalChecks.awaitReplication(cluster, traffic);
        awaitProgress();
    }

    private void awaitProgress() {
        loads.forEach(load -> cluster.await("clients make progress", load.progress()));
    }

    private ClusterNodeProcess awaitLeader() {
        List<ClusterNodeProcess> ready = new ArrayList<>();
        cluster.await("a node is ready", () -> {
            cluster.nodes.stream().filter(RollingUpgradeSystemTest::isReady).forEach(ready::add);
            return !ready.isEmpty();
        });
        return ready.getFirst();
    }

    private static boolean isReady(ClusterNodeProcess node) {
        return node.get("/health/ready").isPresent();
    }

    private long effectsVersion() {
        AtomicLong version = new AtomicLong();
        try (EponaAdmin admin = EponaAdmin.connect(cluster.uri())) {
            admin.forEachRow("status", "", row -> version.set((Long) row.get("effectsVersion")));
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
        return version.get();
    }
}
