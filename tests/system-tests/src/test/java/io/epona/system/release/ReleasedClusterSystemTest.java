package io.epona.system.release;

import static io.epona.system.release.ReleasedData.assertSucceeds;
import static io.epona.system.release.ReleasedDataWriter.texts;
import static io.epona.system.release.ReleasedNodes.await;
import static io.epona.system.release.ReleasedNodes.uri;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.BrokerNode;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.server.cli.CliResult;
import io.epona.system.release.ReleasedNodes.Scenario;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clusters of past builds start after a full stop. Their last messages are only in the Raft logs. */
@Extended
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class ReleasedClusterSystemTest {
    private static final int[] THREE = {0, 1, 2};

    @TempDir
    private Path directory;

    @Test
    void shouldServeWithAQuorumAndAdmitTheLastNodeLater() throws Exception {
        ReleasedNodes.run(FullStop.class, "7c3f67c2-unapplied", directory);
    }

    @Full
    @ParameterizedTest
    @ValueSource(
            strings = {
                "6b6f2173-unapplied",
                "ca7401f4-unapplied",
                "a9438020-unapplied",
                "454e9b0d-unapplied",
                "0088d3ff-unapplied",
                "ec3e590a-unapplied",
                "ec3e590a-recycled"
            })
    void shouldServeTheLaterBuildsDataWithAQuorum(String archive) throws Exception {
        ReleasedNodes.run(FullStop.class, archive, directory);
    }

    @Full
    @ParameterizedTest
    @ValueSource(
            strings = {
                "7c3f67c2-unapplied",
                "6b6f2173-unapplied",
                "ca7401f4-unapplied",
                "a9438020-unapplied",
                "454e9b0d-unapplied",
                "0088d3ff-unapplied",
                "ec3e590a-unapplied",
                "ec3e590a-recycled"
            })
    void shouldDetachANodeWithTheEntriesThatItHasNotApplied(String archive) throws Exception {
        ReleasedNodes.run(Detachment.class, archive, directory);
    }

    @Full
    @Test
    void shouldFinishAGrowth() throws Exception {
        ReleasedNodes.run(Growth.class, "a9438020-growing", directory);
    }

    @Full
    @Test
    void shouldFinishTheMoveOfANode() throws Exception {
        ReleasedNodes.run(Replacement.class, "ec3e590a-replacing", directory);
    }

    static final class FullStop implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            for (int node : THREE) {
                String files = assertSucceeds(
                                "cluster", "inspect", "--data", nodes.data(node).toString())
                        .toString();
                assertFalse(files.contains("raftLog=none"), files);
            }
            makeOriginals(nodes);
            start(nodes, 1, THREE);
            start(nodes, 2, THREE);
            nodes.awaitServing(1);
            new ReleasedData(uri(THREE)).sendNew();

            start(nodes, 0, THREE);
            awaitUpgraded(nodes);

            for (BrokerNode node : nodes.running()) {
                assertEquals(0, node.view().orElseThrow().counters().resyncs());
            }
            restartAndAssertEverything(nodes, THREE);
        }
    }

    static final class Detachment implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            assertSucceeds("cluster", "detach", "--data", nodes.data(2).toString());

            nodes.start(2);
            nodes.awaitServing(1);

            new ReleasedData(uri(2)).sendNew();
            assertEverything(uri(2));
        }
    }

    static final class Growth implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            finishChange(nodes, 0, 1, 2, 3, 4);
        }
    }

    /** The machine that is replaced stays down. */
    static final class Replacement implements Scenario {
        @Override
        public void run(ReleasedNodes nodes) throws Exception {
            finishChange(nodes, 0, 1, 3);
        }
    }

    /** No command is repeated, since the leader must know of the change from the data. */
    private static void finishChange(ReleasedNodes nodes, int... machines) throws Exception {
        makeOriginals(nodes);
        for (int node = 0; node < machines.length; node++) {
            start(nodes, node, machines);
        }
        awaitUpgraded(nodes);
        new ReleasedData(uri(machines)).sendNew();
        await("the change has ended", () -> {
            CliResult status = ReleasedNodes.command("cluster status --url " + uri(machines));
            return status.exitCode() == 0 && !status.toString().contains("members are changing");
        });
        restartAndAssertEverything(nodes, machines);
    }

    /** Starts only the last nodes, so that the quorum needs a new node or the one that had applied least. */
    private static void restartAndAssertEverything(ReleasedNodes nodes, int... machines) throws Exception {
        nodes.stopAll();
        int quorum = machines.length / 2 + 1;
        for (int node = machines.length - quorum; node < machines.length; node++) {
            start(nodes, node, machines);
        }
        nodes.awaitServing(1);
        assertEverything(uri(machines));
    }

    private static void assertEverything(String uri) throws Exception {
        ReleasedData data = new ReleasedData(uri);
        data.assertReceives("last", texts("last", 3));
        data.assertEverything();
    }

    /** Records the inodes of the unpacked files. A node would otherwise take its directory for a copy, and resync. */
    private static void makeOriginals(ReleasedNodes nodes) throws IOException {
        for (int node : THREE) {
            Path file = nodes.data(node).resolve("cluster/identity");
            if (Files.exists(file)) {
                String fields =
                        Files.readString(file).split("inode=")[0] + "inode=" + Files.getAttribute(file, "unix:ino");
                CRC32C checksum = new CRC32C();
                checksum.update(fields.getBytes(StandardCharsets.US_ASCII));
                Files.writeString(file, fields + " checksum=" + checksum.getValue() + "\n");
            }
        }
    }

    /** @param machines that of each member */
    private static void start(ReleasedNodes nodes, int node, int... machines) throws Exception {
        String members = IntStream.of(machines)
                .mapToObj(machine -> ReleasedNodes.host(machine) + ":" + (9670 + 10 * machine))
                .collect(Collectors.joining(","));
        nodes.start(machines[node], "cluster.members=" + members, "cluster.node=" + node);
    }

    private static void awaitUpgraded(ReleasedNodes nodes) throws InterruptedException {
        int size = nodes.running().size();
        await(
                "all members are healthy and have the current effects version",
                () -> nodes.running().stream()
                        .allMatch(node -> node.view().stream()
                                        .flatMap(view -> view.members().stream())
                                        .filter(ReleasedClusterSystemTest::isUpgraded)
                                        .count()
                                == size));
    }

    private static boolean isUpgraded(ClusterView.Member member) {
        return member.role().isHealthy()
                && member.alarm().isEmpty()
                && member.activeEffectsVersion() == EffectsSchemaVersions.SUPPORTED;
    }
}
