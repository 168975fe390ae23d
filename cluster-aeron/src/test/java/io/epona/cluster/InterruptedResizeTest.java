package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that restart, lose their files and keep stale settings during and after a resize. */
@Full
class InterruptedResizeTest {
    @TempDir
    private Path directory;

    @Test
    void shouldResumeAfterARestartAndKeepTheMembersUntilANewClusterStarts() throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory)) {
            cluster.start(0, 1, 2);
            cluster.send("1");
            beginGrowth(cluster);
            cluster.stop(0, 1, 2);
            cluster.start(3, 4);
            cluster.setSize(3);
            cluster.start(0, 1, 2);
            cluster.await(() -> cluster.view(0).healthyCount() == 5, "it has grown");

            cluster.stop(0, 1);
            NodeDataDirectories.delete(cluster.data(0));
            Files.writeString(MembershipStore.file(cluster.settings(1).directory()), "damaged");
            cluster.send("2");
            cluster.start(0, 1);
            cluster.awaitHealthy();
            assertEquals(5, cluster.view(0).members().size());
            assertEquals(1, cluster.view(1).counters().resyncs());

            cluster.stop(0, 1, 2, 3, 4);
            assertEquals("", NodeToStandaloneConverter.run(cluster.data(0)).problem());
            NodeDataDirectories.delete(cluster.data(1));
            NodeDataDirectories.delete(cluster.data(2));
            cluster.start(0, 1, 2);
            assertEquals(List.of("1", "2"), cluster.browse());
            assertEquals(0, version(cluster, 0));
        }
    }

    @Test
    void shouldCopyAgainBeforeANodeCountsAndNeverAfterwards() throws Exception {
        int logMib = (int) (ClusterSettings.MIN_LOG_LENGTH / LocalCluster.MIB);
        try (LocalCluster cluster = new LocalCluster(directory)) {
            cluster.start(0, 1, 2);
            cluster.send("1");
            beginGrowth(cluster);
            cluster.start(3);
            cluster.await(() -> resyncs(cluster, 3) == 1, "it has its copy");
            // A running learner would follow the log. The restart also resets its counters.
            cluster.stop(3);
            // The members keep four log lengths for a learner, and purge whole files before a snapshot.
            cluster.sendBulk(5 * logMib, false);
            cluster.start(3);
            cluster.await(() -> resyncs(cluster, 3) == 1, "it has copied again");
            assertEquals(1, version(cluster, 0));

            cluster.sendBulk(logMib + logMib / 2, false);
            cluster.start(4);
            cluster.await(() -> version(cluster, 0) > 1, "node 3 counts");
            cluster.stop(2);
            cluster.send("2");

            cluster.awaitHealthy();
            assertEquals(1, resyncs(cluster, 3));
            assertEquals(List.of("1", "2"), cluster.browse());
        }
    }

    private static long resyncs(LocalCluster cluster, int node) {
        return cluster.view(node).counters().resyncs();
    }

    private static long version(LocalCluster cluster, int node) {
        return cluster.agreement(node).memberChange().orElseThrow().version();
    }

    private static void beginGrowth(LocalCluster cluster) {
        cluster.await(
                () -> IntStream.range(0, 3)
                        .mapToObj(cluster::view)
                        .allMatch(view -> view.healthyCount() == 3
                                && view.self().activeEffectsVersion() == EffectsSchemaVersions.SUPPORTED),
                "the effects version is active");
        AeronAgreement leader = cluster.agreement(cluster.awaitHealthy());
        cluster.setSize(5);
        String target = cluster.settings(0).forNode().memberList().toString();
        assertThrows(IllegalArgumentException.class, () -> leader.changeMembers(0, "a|" + target));
        assertThrows(IllegalStateException.class, () -> leader.changeMembers(1, target));
        assertTrue(leader.changeMembers(0, target));
        cluster.await(() -> IntStream.range(0, 3).allMatch(node -> version(cluster, node) == 1), "it has begun");
        assertFalse(leader.changeMembers(0, ""), "a request of an earlier version");
    }
}
