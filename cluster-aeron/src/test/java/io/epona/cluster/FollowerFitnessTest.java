package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.testing.Extended;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class FollowerFitnessTest {
    @Test
    void shouldKeepTheLeaderWhileAFollowerCannotServeItsClients(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory)) {
            cluster.start(0, 1, 2);
            int former = cluster.awaitHealthy();
            cluster.agreement(former).stepDown();
            cluster.await(() -> cluster.node(former).serving().isEmpty(), "it has stepped down");
            int leader = cluster.awaitHealthy();
            int follower = leader == former ? (leader + 1) % 3 : former;
            BooleanSupplier canRestart = () -> cluster.view(leader).canRestart(leader);
            cluster.await(canRestart, "all are fit");

            try (ServerSocket taken = new ServerSocket(cluster.port(follower), 1, InetAddress.getLoopbackAddress())) {
                String port = "port=" + taken.getLocalPort();
                cluster.await(() -> cluster.view(leader).fitness().toString().contains(port), "the port is reported");
                assertFalse(canRestart.getAsBoolean());
            }
            cluster.await(canRestart, "the port is free");

            cluster.setUsersHash(leader, 1);
            cluster.await(() -> cluster.view(leader).risksLockoutWithout(leader), "the users differ");
            cluster.setUsersHash(leader, 0);
            cluster.await(canRestart, "the users are equal");
        }
    }
}
