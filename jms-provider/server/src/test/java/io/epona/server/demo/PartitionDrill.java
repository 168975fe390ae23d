package io.epona.server.demo;

import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.EponaCli;
import io.epona.server.demo.NodeNetwork.Side;
import io.epona.server.jvm.QuickJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** A cluster whose nodes lose each other, in a process that has a network of its own: see {@link ClusterMachineSystemTest}. */
final class PartitionDrill {
    /** Longer than any node believes that it still leads, or waits before it stands for election. */
    private static final long SPLIT_MS = 4_000;

    private final NodeNetwork network;
    private final BrokerCluster cluster;

    private PartitionDrill(NodeNetwork network, BrokerCluster cluster) {
        this.network = network;
        this.cluster = cluster;
    }

    /** @param arguments the directory for the nodes' data */
    public static void main(String... arguments) throws Exception {
        try (NodeNetwork network = new NodeNetwork(BrokerCluster.NODES);
                BrokerCluster cluster = new BrokerCluster(
                        EponaCli.class.getName(),
                        Path.of(arguments[0]),
                        List.of("--host", "0.0.0.0", "--segment-length", "262144"),
                        QuickJvm.options(),
                        IntStream.range(0, BrokerCluster.NODES)
                                .mapToObj(network::machine)
                                .toList())) {
            cluster.start();
            new PartitionDrill(network, cluster).run(new FaultDrill(new EponaConnectionFactory(cluster.uri())));
        }
    }

    private void run(FaultDrill drill) throws Exception {
        drill.run("leader cut off from the nodes, not from its clients", outage -> cutLeader(outage, Side.NODES));
        drill.run("leader cut off from everybody", outage -> cutLeader(outage, Side.NODES, Side.CLIENTS));
        drill.run("leader hears no node, and they hear it", this::deafenLeader);
        drill.run("node cut off that follows", this::cutFollower);
        drill.run("all nodes cut off from each other", this::cutAll);
    }

    private void cutLeader(Outage outage, Side... sides) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        int leader = cluster.leader();
        for (Side side : sides) {
            network.cut(leader, side);
        }
        outage.brokerRestarted(System.nanoTime());
        cluster.awaitServing(startNs);
        for (Side side : sides) {
            network.join(leader, side);
        }
    }

    private void deafenLeader(Outage outage) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        int leader = cluster.leader();
        network.deafen(leader);
        outage.brokerRestarted(System.nanoTime());
        cluster.awaitServing(startNs);
        network.heal(leader);
    }

    private void cutFollower(Outage outage) throws IOException, InterruptedException {
        int node = (cluster.leader() + 1) % BrokerCluster.NODES;
        network.cut(node, Side.NODES);
        outage.brokerRestarted(System.nanoTime());
        Waiting.await(() -> false, SPLIT_MS);
        network.join(node, Side.NODES);
    }

    private void cutAll(Outage outage) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        for (int node = 0; node < BrokerCluster.NODES; node++) {
            network.cut(node, Side.NODES);
        }
        Waiting.await(() -> false, SPLIT_MS);
        outage.brokerRestarted(System.nanoTime());
        for (int node = 0; node < BrokerCluster.NODES; node++) {
            network.join(node, Side.NODES);
        }
        cluster.awaitServing(startNs);
    }
}
