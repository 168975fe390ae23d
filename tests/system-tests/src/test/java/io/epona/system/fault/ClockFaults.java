package io.epona.system.fault;

import io.epona.system.fault.Fault.Needs;
import java.time.Duration;
import java.util.List;

/** One node's wall clock is two hours off. It must not lead, no message may expire early, and none may come early. */
final class ClockFaults {
    private static final Duration SHIFT = Duration.ofHours(2);
    private static final Duration MESSAGE_TIME = Duration.ofHours(1);
    private static final String DISAGREES = "clock disagrees with";

    private ClockFaults() {}

    static List<Fault> all() {
        return List.of(
                new Fault("clock-boot", Needs.PROCESSES, ClockFaults::bootAhead),
                new Fault("clock-ahead", Needs.PROCESSES, rig -> step(rig, SHIFT)),
                new Fault("clock-behind", Needs.PROCESSES, rig -> step(rig, SHIFT.negated())));
    }

    /**
     * As after a power failure, with a hardware clock in local time. The former leader's log makes it the likeliest
     * next one.
     */
    private static void bootAhead(FaultTestCluster rig) throws Exception {
        ClusterNodeProcess node = rig.leader();
        if (node.hasOwnClock()) {
            inject(rig, node, _ -> ProcessFaults.killAll(rig, _ -> node.setClock(SHIFT)));
        } else {
            ProcessFaults.killAll(rig, _ -> node.note("clock left out, which needs Linux and cc"));
        }
    }

    private static void step(FaultTestCluster rig, Duration shift) throws Exception {
        ClusterNodeProcess node = rig.anyNode();
        if (node.hasOwnClock()) {
            inject(rig, node, _ -> node.setClock(shift));
        } else {
            node.note("clock left out, which needs Linux and cc");
        }
    }

    private static void inject(FaultTestCluster rig, ClusterNodeProcess node, Fault.Action shift) throws Exception {
        int warningCount = node.logged(DISAGREES).size();
        rig.traffic.sendTimed("before", MESSAGE_TIME);
        shift.inject(rig);
        rig.cluster.await(
                node + " logs: " + DISAGREES, () -> node.logged(DISAGREES).size() > warningCount);
        rig.cluster.await(
                "another node leads",
                () -> rig.cluster.others(node).stream()
                        .anyMatch(other -> NodeStatus.of(other).isLeader()));
        rig.traffic.sendTimed("during", MESSAGE_TIME);
        node.setClock(Duration.ZERO);
        rig.traffic.expectTimed(List.of("before", "during"));
    }
}
