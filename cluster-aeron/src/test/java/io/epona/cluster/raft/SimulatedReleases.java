package io.epona.cluster.raft;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.peer.NodeFormatVersions;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerRequestServer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Set;

/**
 * Which nodes stand for a release below the floor of the effects versions, and which version the cluster has activated.
 * Such a node runs the current code, but reports the old version to the upgraded nodes, and activates nothing.
 */
final class SimulatedReleases {
    static final int OLD_VERSION = EffectsSchemaVersions.FLOOR - 1;

    final Set<Integer> oldNodes = new HashSet<>();

    /** The nodes that have exited because they have met an old one. */
    final Set<Integer> refusingNodes = new HashSet<>();

    int activeVersion = SimulatedMachine.EFFECTS_VERSION;

    void onLeading(int node) {
        if (!oldNodes.contains(node)) {
            activeVersion = Math.max(activeVersion, EffectsSchemaVersions.FLOOR);
        }
    }

    /** Returns whether the cause of a node's exit is a refusal, while there is an old node. */
    boolean takeRefusal(int node, Throwable cause) {
        boolean isRefusal =
                !oldNodes.isEmpty() && String.valueOf(cause.getMessage()).contains("stop all nodes first");
        if (isRefusal) {
            refusingNodes.add(node);
        }
        return isRefusal;
    }

    /** A node as a caller sees it. */
    PeerRequestServer.Node asSeenBy(int caller, int called, PeerRequestServer.Node node) {
        if (oldNodes.contains(caller) || !oldNodes.contains(called)) {
            return node;
        }
        return (PeerRequestServer.Node) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PeerRequestServer.Node.class}, (_, method, values) -> {
                    try {
                        Object result = method.invoke(node, values);
                        return result instanceof NodeStatusReport report ? ofOldRelease(report) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static NodeStatusReport ofOldRelease(NodeStatusReport report) {
        return new NodeStatusReport(
                report.state(),
                report.health(),
                new NodeFormatVersions(OLD_VERSION, OLD_VERSION),
                report.role(),
                report.clusterId(),
                report.log(),
                report.alarm(),
                report.details(),
                report.replication());
    }
}
