package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.testing.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class FailingDiskTest {
    @Test
    void shouldFailOverFromALeaderThatCannotWriteItsRaftLog(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory)) {
            cluster.start(0, 1, 2);
            cluster.send("before");
            int leader = cluster.awaitHealthy();
            // The log's second file cannot be created where this directory is.
            Path obstacle = Files.createDirectory(
                    RaftLogStartupRepair.archive(cluster.settings(leader).directory())
                            .resolve("0-" + NodeSettings.LOG_FILE_LENGTH + ".rec"));

            cluster.sendBulk(NodeSettings.LOG_FILE_LENGTH / LocalCluster.MIB + 1, false);
            cluster.send("after");

            assertEquals(List.of("before", "after"), cluster.browse());
            // The node's recovery may have removed it, and may already have a file of its log in that place.
            if (Files.isDirectory(obstacle)) {
                Files.deleteIfExists(obstacle);
            }
            assertNotEquals(leader, cluster.awaitHealthy());
            for (int node = 0; node < 3; node++) {
                assertEquals(0, cluster.view(node).counters().resyncs());
            }
        }
    }
}
