package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerNode;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.harness.Ports;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A site of one broker, node 0, grows into a cluster. The other site has the directory of node 4. */
@Extended
class GrownSiteTest {
    private final int[] sitePorts = {Ports.next(), Ports.next(), Ports.next()};
    private final int otherPort = Ports.next();
    private final SiteEndpoint grown = SiteEndpoint.of(
            IntStream.of(sitePorts).mapToObj(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
    private final SiteEndpoint other = SiteEndpoint.of("127.0.0.1:" + otherPort);

    @Test
    void shouldGrowAFormerStandbyAndSwitchBackFromTheCluster(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = new LocalCluster(directory);
                BrokerNode first = BrokerNode.start(cluster.broker(4).siteLink(otherPort, grown), _ -> {})) {
            configure(cluster, 0);
            try (BrokerNode single = BrokerNode.start(cluster.broker(0), _ -> {})) {
                switchOver(cluster, grown);
                cluster.send("single");
                cluster.sendBulk(6, true);
                start(cluster, 1);
                start(cluster, 2);
                new AeronAgreement(cluster.settings(0)).seed(cluster.data(0).resolve("journal"), _ -> {});
                assertTrue(single.serving().isPresent());
            }
            start(cluster, 0);
            cluster.await(() -> cluster.view(1).healthyCount() == 3, "the cluster has started");
            cluster.stop(0);
            cluster.send("cluster");

            switchOver(cluster, other);
            cluster.await(
                    () -> first.serving().filter(broker -> !broker.isClosed()).isPresent(), "the first site serves");
            assertEquals(
                    List.of("single", "cluster"),
                    LocalCluster.browse(first.serving().orElseThrow().uri()));
        }
    }

    private void configure(LocalCluster cluster, int node) {
        cluster.setBrokerSettings(
                broker -> broker.site(new SiteSettings(true, 1L << 30, 0)).siteLink(sitePorts[node], other));
    }

    private void start(LocalCluster cluster, int node) {
        configure(cluster, node);
        cluster.start(node);
    }

    /** A switchover is rejected until the standby follows. */
    private static void switchOver(LocalCluster cluster, SiteEndpoint site) {
        cluster.await(
                () -> {
                    try {
                        new SiteAdmin(site, Duration.ofSeconds(30)).switchOver();
                        return true;
                    } catch (IOException | RequestRejectedException e) {
                        System.out.println("no switchover yet: " + e.getMessage());
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
                        return false;
                    }
                },
                "the sites have switched");
    }
}
