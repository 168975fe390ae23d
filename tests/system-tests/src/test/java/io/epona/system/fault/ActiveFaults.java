package io.epona.system.fault;

import io.epona.system.fault.Firewall.Link;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The faults that are in effect, each until a time of its own. Used by one thread. */
final class ActiveFaults {
    private final ProcessCluster cluster;
    private final List<Active> faults = new ArrayList<>();

    /** Created by the first network fault, since the others do without nftables. */
    private Firewall firewall;

    @FunctionalInterface
    interface Lift {
        void run(ClusterNodeProcess node) throws IOException, InterruptedException;
    }

    private record Active(long endNs, List<Link> links, List<ClusterNodeProcess> stopped, Lift lift) {}

    ActiveFaults(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    void cut(List<Link> links, long durationMs) throws IOException, InterruptedException {
        faults.add(new Active(endNs(durationMs), links, List.of(), _ -> {}));
        updateFirewall();
    }

    /** Takes over nodes that the caller has killed or paused. */
    void keepStopped(List<ClusterNodeProcess> nodes, long durationMs, Lift lift) {
        faults.add(new Active(endNs(durationMs), List.of(), nodes, lift));
    }

    private static long endNs(long durationMs) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
    }

    /** The nodes that are neither killed nor paused. */
    List<ClusterNodeProcess> running() {
        return cluster.nodes.stream()
                .filter(node -> faults.stream().noneMatch(fault -> fault.stopped.contains(node)))
                .toList();
    }

    void liftExpired() throws IOException, InterruptedException {
        long nowNs = System.nanoTime();
        lift(faults.stream().filter(fault -> nowNs - fault.endNs >= 0).toList());
    }

    boolean isEmpty() {
        return faults.isEmpty();
    }

    private void lift(List<Active> ended) throws IOException, InterruptedException {
        faults.removeAll(ended);
        for (Active fault : ended) {
            for (ClusterNodeProcess node : fault.stopped) {
                fault.lift.run(node);
            }
        }
        if (ended.stream().anyMatch(fault -> !fault.links.isEmpty())) {
            updateFirewall();
        }
    }

    private void updateFirewall() throws IOException, InterruptedException {
        if (firewall == null) {
            firewall = new Firewall(cluster.nodes);
        }
        firewall.cutOnly(faults.stream()
                .flatMap(fault -> fault.links.stream())
                .distinct()
                .toList());
    }
}
