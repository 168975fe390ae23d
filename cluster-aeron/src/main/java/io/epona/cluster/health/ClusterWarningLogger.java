package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.peer.NodeStatusReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs conditions of the cluster that need an operator, once each, when they have lasted a while. For one thread. */
final class ClusterWarningLogger {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterWarningLogger.class);

    private final PersistentCondition noMajority = new PersistentCondition(3);
    private final PersistentCondition lostRedundancy = new PersistentCondition(5);
    private final PersistentCondition otherSettings = new PersistentCondition(10);
    private final PersistentCondition alarm = new PersistentCondition(0);

    /** Describes a condition; the empty text stands for its absence. */
    private static final class PersistentCondition {
        private final long delayNs;
        private String current = "";
        private String logged = "";
        private long sinceNs;

        PersistentCondition(long delayS) {
            delayNs = TimeUnit.SECONDS.toNanos(delayS);
        }

        /** Whether the condition has lasted long enough, or has ended after it was logged. */
        boolean isDue(String found) {
            if (!found.equals(current)) {
                current = found;
                sinceNs = System.nanoTime();
            }
            boolean isDue = !found.equals(logged) && (found.isEmpty() || System.nanoTime() - sinceNs >= delayNs);
            logged = isDue ? found : logged;
            return isDue;
        }
    }

    void run(ClusterView view, NodeStatusReport own, List<NodeStatusReport> reports, String missing) {
        boolean isLeader = own.role() == Role.LEADER;
        int there = reports.size() + 1;
        String lonely = own.role() == Role.ELECTING && view.leader().isEmpty() && there < view.quorum() ? missing : "";
        if (noMajority.isDue(lonely) && !lonely.isEmpty()) {
            LOGGER.warn(
                    "waiting for a majority: {} of {} nodes, missing={}",
                    there,
                    view.members().size(),
                    lonely);
        }
        String unhealthy = view.members().stream()
                .filter(member -> isLeader && !member.role().isHealthy())
                .map(member -> member.node() + ":" + member.role().label())
                .collect(Collectors.joining(","));
        if (lostRedundancy.isDue(unhealthy) && isLeader) {
            if (unhealthy.isEmpty()) {
                LOGGER.info("all nodes are healthy again");
            } else {
                LOGGER.warn(
                        "cluster has lost redundancy: healthy={} of {} nodes={}",
                        view.healthyCount(),
                        view.members().size(),
                        unhealthy);
            }
        }
        String differences = isLeader ? differences(own, reports) : "";
        if (otherSettings.isDue(differences) && !differences.isEmpty()) {
            LOGGER.error("nodes have other settings than the leader, and would behave differently: {}", differences);
        }
        if (alarm.isDue(own.alarm()) && !own.alarm().isEmpty()) {
            LOGGER.error("node keeps data that the cluster lacks; rescue or delete it: directory={}", own.alarm());
        }
    }

    private static String differences(NodeStatusReport own, List<NodeStatusReport> reports) {
        List<String> differences = new ArrayList<>();
        for (NodeStatusReport other : reports) {
            Set<String> keys = own.health().differencesFrom(other.health());
            if (!keys.isEmpty()) {
                differences.add("cluster.node=" + other.node() + " settings=" + String.join(",", keys));
            }
        }
        return String.join(" ", differences);
    }
}
