package io.epona.system.fault;

import io.epona.system.fault.Fault.Needs;
import java.util.List;

/** Partitions and packet loss. While two nodes reach each other and nothing disturbs them, clients must be served. */
final class NetworkFaults {
    private static final List<Integer> LOSS_PERCENTS = List.of(1, 5, 10, 20);

    private NetworkFaults() {}

    @FunctionalInterface
    private interface Rules {
        void add(FaultTestCluster rig, Firewall firewall) throws Exception;
    }

    static List<Fault> all() {
        return List.of(
                withQuorum("partition-leader", (rig, firewall) -> firewall.partition(rig.leader())),
                withQuorum("partition-with-clients", NetworkFaults::cutLeaderFromEverybody),
                withQuorum("partition-follower", (rig, firewall) -> firewall.partition(rig.follower())),
                fault("partition-all", NetworkFaults::partitionAll),
                fault("partition-link", NetworkFaults::cutLink),
                withQuorum("one-way-in", NetworkFaults::dropIncoming),
                withQuorum("one-way-out", NetworkFaults::dropOutgoing),
                withQuorum("packet-loss", NetworkFaults::losePackets));
    }

    private static Fault fault(String name, Rules rules) {
        return new Fault(name, Needs.NFTABLES, rig -> inject(rig, rules, false));
    }

    private static Fault withQuorum(String name, Rules rules) {
        return new Fault(name, Needs.NFTABLES, rig -> inject(rig, rules, true));
    }

    private static void inject(FaultTestCluster rig, Rules rules, boolean hasQuorum) throws Exception {
        Firewall firewall = new Firewall(rig.cluster.nodes);
        rules.add(rig, firewall);
        rig.outlastTimeout();
        if (hasQuorum) {
            rig.awaitProgress();
        }
        firewall.heal();
    }

    private static void cutLeaderFromEverybody(FaultTestCluster rig, Firewall firewall) throws Exception {
        firewall.cutClients(rig.leader());
        firewall.partition(rig.leader());
    }

    private static void partitionAll(FaultTestCluster rig, Firewall firewall) throws Exception {
        firewall.partition(rig.leader());
        firewall.partition(rig.follower());
    }

    /** The leader and one follower lose each other, and both reach the third node. */
    private static void cutLink(FaultTestCluster rig, Firewall firewall) throws Exception {
        ClusterNodeProcess follower = rig.follower();
        firewall.drop(rig.leader(), follower, 100);
        firewall.drop(follower, rig.leader(), 100);
    }

    private static void dropIncoming(FaultTestCluster rig, Firewall firewall) throws Exception {
        ClusterNodeProcess node = rig.anyNode();
        for (ClusterNodeProcess other : rig.cluster.others(node)) {
            firewall.drop(other, node, 100);
        }
    }

    private static void dropOutgoing(FaultTestCluster rig, Firewall firewall) throws Exception {
        ClusterNodeProcess node = rig.anyNode();
        for (ClusterNodeProcess other : rig.cluster.others(node)) {
            firewall.drop(node, other, 100);
        }
    }

    private static void losePackets(FaultTestCluster rig, Firewall firewall) throws Exception {
        int percent = rig.pick(LOSS_PERCENTS);
        for (ClusterNodeProcess node : rig.cluster.nodes) {
            for (ClusterNodeProcess other : rig.cluster.others(node)) {
                firewall.drop(node, other, percent);
            }
        }
    }
}
