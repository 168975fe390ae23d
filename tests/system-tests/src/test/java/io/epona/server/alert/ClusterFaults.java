package io.epona.server.alert;

import io.epona.cluster.files.NodeDataDirectories;
import io.epona.system.fault.ShiftedWallClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Faults that only a cluster can have. */
final class ClusterFaults {
    private ClusterFaults() {}

    static void killMajority(MonitoredDeployment deployment) {
        HostFaults.kill(deployment, deployment.serving());
        HostFaults.killOther(deployment);
    }

    /** The followers elect a leader, but the thread that would start its broker is stuck. */
    static void hangFailover(MonitoredDeployment deployment) throws Exception {
        for (ScrapedBroker node : deployment.brokers) {
            if (node != deployment.serving()) {
                deployment.onRepair(node.suspend("epona-node"));
            }
        }
        failOver(deployment);
    }

    static void failOver(MonitoredDeployment deployment) throws Exception {
        double term = deployment.serving().metric("epona_cluster_term");
        deployment.serving().restart();
        MonitoredDeployment.awaitAbove(deployment.serving(), "epona_cluster_term", term);
    }

    /** Leaves the directory that a node keeps after a divergence. */
    static void keepDivergedFiles(MonitoredDeployment deployment) throws IOException {
        Path kept = Files.createDirectory(deployment.other().file("data/" + NodeDataDirectories.DIVERGED + "1"));
        deployment.onRepair(() -> Files.delete(kept));
    }

    static void shiftClock(MonitoredDeployment deployment) throws IOException {
        ShiftedWallClock clock = deployment.other().clock;
        clock.set(Duration.ofSeconds(-5));
        deployment.onRepair(() -> clock.set(Duration.ZERO));
    }

    static void sendPlainDatagram(MonitoredDeployment deployment) throws IOException {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.send(
                    ByteBuffer.allocate(64), new InetSocketAddress("127.0.0.1", deployment.other().clusterPort + 1));
        }
    }

    /** Starts a follower with another version number. */
    static void upgradeFollower(MonitoredDeployment deployment) throws IOException {
        ScrapedBroker node = deployment.other();
        Files.writeString(
                Files.createDirectories(node.file("classes/io/epona/server")).resolve("version.properties"),
                "version=99.0.0");
        node.restart("-Xbootclasspath/a:" + node.file("classes"));
        deployment.onRepair(node::restart);
    }
}
