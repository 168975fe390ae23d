package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.files.NodeDataDirectories;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class NodeFileModesTest {
    @Test
    void shouldKeepTheDirectoriesOfANodePrivateAlsoAfterAResync(@TempDir Path directory) throws Exception {
        List<Path> memories = new ArrayList<>();
        try (LocalCluster cluster = new LocalCluster(directory)) {
            for (ClusterMember member : cluster.settings(0).members()) {
                memories.add(Path.of(member.endpoints().aeronDirectory()));
            }
            // A killed node of an earlier build leaves its shared memory open.
            Files.setPosixFilePermissions(
                    Files.createDirectories(memories.getFirst()), PosixFilePermissions.fromString("rwxr-xr-x"));
            cluster.start(0, 1, 2);
            cluster.send("secret");
            int follower = (cluster.awaitHealthy() + 1) % 3;

            cluster.stop(follower);
            NodeDataDirectories.delete(cluster.data(follower));
            cluster.start(follower);
            cluster.awaitHealthy();

            for (Path memory : memories) {
                assertPrivate(memory);
            }
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.filter(
                            each -> Files.isDirectory(each) || each.toString().endsWith(".epj"))
                    .toList()) {
                assertPrivate(path);
            }
        }
        assertEquals(List.of(), memories.stream().filter(Files::exists).toList());
    }

    private static void assertPrivate(Path path) throws IOException {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        assertTrue(mode.endsWith("---"), path + " " + mode);
    }
}
