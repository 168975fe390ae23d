package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.fault.Fault.Needs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Nodes crash, shut down and stall. */
final class ProcessFaults {
    static final Fault KILL_LEADER = new Fault("kill-leader", Needs.PROCESSES, rig -> kill(rig, rig.leader()));

    /** Longer than Aeron's clients wait for its driver. */
    private static final long LONG_PAUSE_MS = 12_000;

    private static final int BULK_STEP_MIB = 8;

    private ProcessFaults() {}

    static List<Fault> all() {
        return List.of(
                KILL_LEADER,
                new Fault("kill-follower", Needs.PROCESSES, rig -> kill(rig, rig.follower())),
                new Fault("kill-all", Needs.PROCESSES, rig -> killAll(rig, _ -> {})),
                new Fault("terminate", Needs.PROCESSES, ProcessFaults::terminate),
                new Fault("pause-short", Needs.PROCESSES, ProcessFaults::pauseAroundTimeout),
                new Fault("pause-leader", Needs.PROCESSES, rig -> pause(rig, rig.leader(), 0)),
                new Fault("pause-long", Needs.PROCESSES, rig -> pause(rig, rig.anyNode(), LONG_PAUSE_MS)),
                new Fault("left-behind", Needs.PROCESSES, ProcessFaults::leaveBehind));
    }

    /** The node is restarted at once, as by a supervisor, or after the others have continued without it. */
    private static void kill(FaultTestCluster rig, ClusterNodeProcess node) throws Exception {
        node.kill();
        if (rig.random.nextBoolean()) {
            rig.awaitProgress();
        }
        node.start();
    }

    /** In one of four cases, two nodes have to serve before the third is back. */
    static void killAll(FaultTestCluster rig, Fault.Action whileDown) throws Exception {
        List<ClusterNodeProcess> nodes = new ArrayList<>(rig.cluster.nodes);
        Collections.shuffle(nodes, rig.random);
        long committed = NodeStatus.of(nodes.get(0)).logPosition();
        ClusterNodeProcess.kill(nodes);
        whileDown.inject(rig);
        nodes.get(0).start();
        nodes.get(1).start();
        if (rig.random.nextInt(4) == 0) {
            rig.awaitProgress();
        }
        nodes.get(2).start();
        expectLogPosition(rig, nodes.get(0), committed);
    }

    /** A node shows how much it has as soon as it has read its log, since the quorum might never return. */
    private static void expectLogPosition(FaultTestCluster rig, ClusterNodeProcess node, long committed) {
        rig.cluster.await(node + " has read its log", () -> {
            NodeStatus status = NodeStatus.of(node);
            assertTrue(
                    status.term() < 0 || status.logPosition() >= committed,
                    () -> node + " had " + committed + ": " + status);
            return status.term() >= 0;
        });
    }

    private static void terminate(FaultTestCluster rig) throws Exception {
        ClusterNodeProcess node = rig.random.nextInt(4) == 0 ? rig.follower() : rig.leader();
        rig.cluster.await("can-stop allows a stop in a healthy cluster", () -> CanStopInvariant.allows(rig, node));
        node.terminate();
        rig.awaitProgress();
        node.start();
    }

    /** The node may wake up before, during or after an election. */
    private static void pauseAroundTimeout(FaultTestCluster rig) throws Exception {
        ClusterNodeProcess node = rig.anyNode();
        node.pause();
        rig.cluster.hold(rig.random.nextInt(rig.heartbeatTimeoutMs / 2, rig.heartbeatTimeoutMs * 3 / 2));
        node.resume();
    }

    private static void pause(FaultTestCluster rig, ClusterNodeProcess node, long durationMs) throws Exception {
        node.pause();
        rig.awaitProgress();
        rig.cluster.hold(durationMs);
        node.resume();
    }

    /** A follower is down until the others have purged the Raft log that it would need to catch up. */
    private static void leaveBehind(FaultTestCluster rig) throws Exception {
        ClusterNodeProcess node = rig.follower();
        boolean isKilled = rig.random.nextBoolean();
        if (isKilled) {
            node.kill();
        } else {
            node.pause();
        }
        List<Path> files = FileKind.RAFT_LOG.files(node);
        long lastFile = FileKind.position(files.getLast());
        for (ClusterNodeProcess other : rig.cluster.others(node)) {
            rig.cluster.await(other + " has purged its Raft log", () -> {
                if (FileKind.position(FileKind.RAFT_LOG.files(other).getFirst()) > lastFile) {
                    return true;
                }
                rig.traffic.pass(BULK_STEP_MIB);
                return false;
            });
        }
        if (isKilled) {
            node.start();
        } else {
            node.resume();
        }
    }
}
