package io.epona.system.release;

import static io.epona.system.release.ReleasedData.assertSucceeds;
import static io.epona.system.release.ReleasedDataWriter.texts;
import static io.epona.system.release.ReleasedNodes.await;
import static io.epona.system.release.ReleasedNodes.command;
import static io.epona.system.release.ReleasedNodes.uri;
import static io.epona.system.release.ReleasedShardsWriter.COMMITTING_BRANCH;
import static io.epona.system.release.ReleasedShardsWriter.MOVING_COUNT;
import static io.epona.system.release.ReleasedShardsWriter.PREPARED_BRANCH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.release.ReleasedNodes.Scenario;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.JMSException;
import jakarta.jms.XAJMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shards of past builds, their backups, exports and standbys finish the move and the commits that they began. */
@Extended
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class ReleasedShardsSystemTest {
    /** The first build with shards. It hands no backlog over, and commits a branch in one step. */
    private static final String FIRST = "ca7401f4";

    private static final String STANDBYS = " --site node2.test:9666 --site node3.test:9666";

    @TempDir
    private Path directory;

    @Test
    void shouldFinishTheMoveAndTheHalfCommittedBranch() throws Exception {
        ReleasedNodes.run(FullStop.class, "a9438020-shards", directory);
    }

    @Full
    @ParameterizedTest
    @ValueSource(strings = {FIRST, "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldFinishWhatTheOtherBuildsBegan(String build) throws Exception {
        ReleasedNodes.run(FullStop.class, build + "-shards", directory);
    }

    @Full
    @ParameterizedTest
    @ValueSource(strings = {FIRST, "a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldRestoreTheBackupOfAllShards(String build) throws Exception {
        ReleasedNodes.run(Restore.class, build + "-shards", directory);
    }

    @Full
    @ParameterizedTest
    @ValueSource(strings = {"a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldRollBackThePartlyPreparedBranchOfABackup(String build) throws Exception {
        ReleasedNodes.run(RestoreWithRollback.class, build + "-shards", directory);
    }

    @Full
    @ParameterizedTest
    @ValueSource(strings = {FIRST, "a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldImportTheExportsOfAllShards(String build) throws Exception {
        ReleasedNodes.run(Import.class, build + "-shards", directory);
    }

    @Test
    void shouldPromoteTheStandbysWithTheirSpools() throws Exception {
        ReleasedNodes.run(Promotion.class, "a9438020-shard-sites", directory);
    }

    @Full
    @ParameterizedTest
    @ValueSource(strings = {"454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldPromoteTheStandbysOfTheLaterBuilds(String build) throws Exception {
        ReleasedNodes.run(Promotion.class, build + "-shard-sites", directory);
    }

    @Full
    @ParameterizedTest
    @ValueSource(strings = {"a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldResumeReplicationAndSwitchOver(String build) throws Exception {
        ReleasedNodes.run(Switchover.class, build + "-shard-sites", directory);
    }

    static final class FullStop implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            startDuringTheMove(nodes);
            restartAndAssertEverything(nodes, !nodes.isOfBuild(FIRST));
        }
    }

    static final class Restore implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            restore(nodes, 2);
        }
    }

    static final class RestoreWithRollback implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            restore(nodes, 3);
        }
    }

    static final class Import implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            for (int shard = 0; shard < 2; shard++) {
                String export = nodes.file("node" + shard + ".jsonl").toString();
                assertSucceeds("journal", "import", vacate(nodes, shard), "--file", export);
            }
            startWithoutSupervisors(nodes);
            restartAndAssertEverything(nodes, !nodes.isOfBuild(FIRST));
        }
    }

    /** The primaries stay down, so the last messages can only come from the spool of shard 0's standby. */
    static final class Promotion implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            String applied = assertSucceeds("journal", "export", nodes.data(2).toString())
                    .toString();
            assertFalse(applied.contains("queue://last"), "the standby has applied its spool already");
            startSite(nodes, 2, 0);
            await(
                    "the standbys respond",
                    () -> command("site status" + STANDBYS).toString().contains("shard=1"));

            assertSucceeds(("site promote --force --alone" + STANDBYS).split(" "));

            nodes.awaitServing(2);
            assertSucceeds("shards", "resume", "--url", uri(2));
            new ReleasedData(uri(2)).sendNew();
            assertStandbysHaveEverything(nodes, new ReleasedData(uri(2)).afterForcedPromotion());
        }
    }

    static final class Switchover implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            startSite(nodes, 2, 0);
            startSite(nodes, 0, 2);
            nodes.awaitServing(2);
            new ReleasedData(uri(0)).sendNew();

            await("switchover", () -> command("site switchover" + STANDBYS).exitCode() == 0);

            nodes.awaitServing(2);
            assertStandbysHaveEverything(nodes, new ReleasedData(uri(2)));
        }
    }

    private static void startSite(ReleasedNodes nodes, int first, int firstPartner) throws Exception {
        for (int shard = 0; shard < 2; shard++) {
            String partner = ReleasedNodes.host(firstPartner + shard) + ":9666";
            nodes.startSupervised(first + shard, "site.port=9666", "site.partner=" + partner);
        }
    }

    private static void assertStandbysHaveEverything(ReleasedNodes nodes, ReleasedData data) throws Exception {
        data.assertReceives("last", texts("last", 3));
        assertEverything(nodes, data, uri(2), uri(3));
    }

    private static void restore(ReleasedNodes nodes, int format) throws Exception {
        Path backup = nodes.file("backup" + format);
        assertEquals(
                "epona-backup " + format,
                Files.readAllLines(backup.resolve("backup.manifest")).getFirst());
        for (int shard = 0; shard < 2; shard++) {
            assertSucceeds(
                    "restore",
                    backup.toString(),
                    "--shard=" + shard,
                    "--with-all-shards",
                    "--data",
                    vacate(nodes, shard));
        }
        startDuringTheMove(nodes);
        restartAndAssertEverything(nodes, false);
    }

    /** Moves a shard's directory out of the way, and returns its path. */
    private static String vacate(ReleasedNodes nodes, int shard) throws Exception {
        Files.move(
                nodes.data(shard), Files.createDirectories(nodes.file("unused")).resolve("shard" + shard));
        return nodes.data(shard).toString();
    }

    /** A supervisor would continue the move at once. */
    private static void startWithoutSupervisors(ReleasedNodes nodes) throws Exception {
        nodes.start(0);
        nodes.start(1);
        nodes.awaitServing(2);
    }

    private static void startDuringTheMove(ReleasedNodes nodes) throws Exception {
        startWithoutSupervisors(nodes);
        String status = command("shards status --url " + uri(0)).toString();
        assertTrue(status.contains("assigned"), status);
        assertTrue(count(uri(0), "moving") > 0 && count(uri(1), "moving") > 0, "both shards have a part of the queue");
    }

    private static void restartAndAssertEverything(ReleasedNodes nodes, boolean isHalfCommitted) throws Exception {
        assertEquals(isHalfCommitted ? 1 : 0, count(uri(1), "far.out"));
        assertEquals(0, count(uri(0), "near.out"));
        new ReleasedData(uri(0)).sendNew();

        nodes.stopAll();
        nodes.startSupervised(0);
        nodes.startSupervised(1);
        nodes.awaitServing(2);

        assertEverything(nodes, new ReleasedData(uri(0)), uri(0), uri(1));
    }

    private static void assertEverything(ReleasedNodes nodes, ReleasedData data, String first, String second)
            throws Exception {
        if (!nodes.isOfBuild(FIRST)) {
            assertSucceeds("shards", "resume", "--url", first);
            assertEquals(2 * MOVING_COUNT, count(second, "moving"));
        }
        data.assertReceives("moving", texts("moving", 2 * MOVING_COUNT));
        assertSucceeds("shards", "resume", "--url", first);
        data.send("moving", "moved");
        assertEquals(1, count(second, "moving"));
        data.assertReceives("moving", List.of("moved"));

        try (XAJMSContext manager = new EponaXAConnectionFactory(first).createXAContext()) {
            manager.getXAResource().commit(COMMITTING_BRANCH, false);
            manager.getXAResource().commit(PREPARED_BRANCH, false);
        }
        data.assertReceives("near.out", List.of("committing", "prepared"));
        data.assertReceives("far.out", List.of("committing", "prepared"));
        data.assertEverything();
    }

    /** Returns the number of a queue's messages on one shard. */
    private static long count(String shard, String queue) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(shard + "?shardRouting=0")) {
            return admin.destinations(queue).stream()
                    .mapToLong(DestinationInfo::messages)
                    .sum();
        }
    }
}
