package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.system.fault.Fault.Needs;
import java.util.List;

/**
 * Partitions, packet loss, and paths that pass only some datagrams. While two nodes reach each other and nothing
 * disturbs them, clients must be served, also after any stop that {@link CanStopInvariant can-stop} allows.
 */
final class NetworkFaults {
    private static final List<Integer> LOSS_PERCENTS = List.of(1, 5, 10, 20);

    private NetworkFaults() {}

    @FunctionalInterface
    private interface Rules {
        /** Returns the node that is affected. The test then tries to stop another one. */
        ClusterNodeProcess add(FaultTestCluster rig, Firewall firewall) throws Exception;
    }

    static List<Fault> all() {
        return List.of(
                withQuorum("partition-leader", (rig, firewall) -> partition(rig.leader(), firewall)),
                withQuorum("partition-with-clients", NetworkFaults::cutLeaderFromEverybody),
                withQuorum("partition-follower", (rig, firewall) -> partition(rig.follower(), firewall)),
                new Fault("partition-all", Needs.NFTABLES, NetworkFaults::partitionAll),
                new Fault("partition-link", Needs.NFTABLES, rig -> inject(rig, NetworkFaults::cutLink, false)),
                withQuorum("one-way-in", NetworkFaults::dropIncoming),
                withQuorum("one-way-out", NetworkFaults::dropOutgoing),
                withQuorum("packet-loss", NetworkFaults::losePackets),
                withQuorum("stuck-mtu", NetworkFaults::dropLargeDatagrams),
                withQuorum("stuck-acks", NetworkFaults::dropAcks),
                new Fault("stuck-idle", Needs.NFTABLES, NetworkFaults::dropLargeDatagramsWhileIdle),
                new Fault("followers-apart", Needs.NFTABLES, NetworkFaults::separateFollowers));
    }

    private static Fault withQuorum(String name, Rules rules) {
        return new Fault(name, Needs.NFTABLES, rig -> inject(rig, rules, true));
    }

    /** Asks can-stop at once, when the nodes have not noticed the fault yet. */
    private static void inject(FaultTestCluster rig, Rules rules, boolean hasQuorum) throws Exception {
        Firewall firewall = new Firewall(rig.cluster.nodes);
        ClusterNodeProcess affected = rules.add(rig, firewall);
        long startNs = System.nanoTime();
        ClusterNodeProcess other = rig.pick(rig.cluster.others(affected));
        if (CanStopInvariant.stopIfAllowed(rig, other)) {
            other.start();
        }
        rig.outlastTimeoutSince(startNs);
        if (hasQuorum) {
            rig.awaitProgress();
        }
        firewall.heal();
    }

    private static ClusterNodeProcess partition(ClusterNodeProcess node, Firewall firewall) throws Exception {
        firewall.partition(node);
        return node;
    }

    private static ClusterNodeProcess cutLeaderFromEverybody(FaultTestCluster rig, Firewall firewall) throws Exception {
        firewall.cutClients(rig.leader());
        return partition(rig.leader(), firewall);
    }

    private static void partitionAll(FaultTestCluster rig) throws Exception {
        Firewall firewall = new Firewall(rig.cluster.nodes);
        firewall.partition(rig.leader());
        firewall.partition(rig.follower());
        rig.outlastTimeout();
        firewall.heal();
    }

    /** The leader and one follower lose each other, and both reach the third node. */
    private static ClusterNodeProcess cutLink(FaultTestCluster rig, Firewall firewall) throws Exception {
        ClusterNodeProcess follower = rig.follower();
        firewall.drop(rig.leader(), follower, 100);
        firewall.drop(follower, rig.leader(), 100);
        return follower;
    }

    private static ClusterNodeProcess dropIncoming(FaultTestCluster rig, Firewall firewall) throws Exception {
        ClusterNodeProcess node = rig.anyNode();
        for (ClusterNodeProcess other : rig.cluster.others(node)) {
            firewall.drop(other, node, 100);
        }
        return node;
    }

    private static ClusterNodeProcess dropOutgoing(FaultTestCluster rig, Firewall firewall) throws Exception {
        ClusterNodeProcess node = rig.anyNode();
        for (ClusterNodeProcess other : rig.cluster.others(node)) {
            firewall.drop(node, other, 100);
        }
        return node;
    }

    /** All nodes are affected alike. */
    private static ClusterNodeProcess losePackets(FaultTestCluster rig, Firewall firewall) throws Exception {
        int percent = rig.pick(LOSS_PERCENTS);
        for (ClusterNodeProcess node : rig.cluster.nodes) {
            for (ClusterNodeProcess other : rig.cluster.others(node)) {
                firewall.drop(node, other, percent);
            }
        }
        return rig.follower();
    }

    private static ClusterNodeProcess dropLargeDatagrams(FaultTestCluster rig, Firewall firewall) throws Exception {
        ClusterNodeProcess follower = rig.follower();
        firewall.dropLargeDatagrams(follower);
        return follower;
    }

    /** The follower gets the whole log, and the leader never learns it. */
    private static ClusterNodeProcess dropAcks(FaultTestCluster rig, Firewall firewall) throws Exception {
        ClusterNodeProcess follower = rig.follower();
        firewall.dropConsensus(follower, rig.leader());
        return follower;
    }

    /** The follower has the whole log, so only a probe can show that it would not get the next large message. */
    private static void dropLargeDatagramsWhileIdle(FaultTestCluster rig) throws Exception {
        rig.finishLoad();
        Firewall firewall = new Firewall(rig.cluster.nodes);
        ClusterNodeProcess stuck = dropLargeDatagrams(rig, firewall);
        assertFalse(CanStopInvariant.allows(rig, rig.pick(rig.cluster.others(stuck))), "can-stop counts " + stuck);
        rig.cluster.await(
                stuck + " fails its probe", () -> stuck.get("/health/member").isEmpty());
        firewall.heal();
        rig.startLoad();
    }

    /** Replication is undisturbed, but the followers could not elect a leader. */
    private static void separateFollowers(FaultTestCluster rig) throws Exception {
        List<ClusterNodeProcess> followers = rig.cluster.others(rig.leader());
        Firewall firewall = new Firewall(rig.cluster.nodes);
        firewall.dropConsensus(followers.get(0), followers.get(1));
        if (CanStopInvariant.stopIfAllowed(rig, rig.leader())) {
            rig.leader().start();
        }
        firewall.heal();
    }
}
