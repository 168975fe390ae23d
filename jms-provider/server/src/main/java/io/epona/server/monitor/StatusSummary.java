package io.epona.server.monitor;

import static io.epona.server.monitor.FindingPhrases.count;
import static io.epona.server.monitor.FindingPhrases.duration;
import static io.epona.server.monitor.FindingPhrases.size;

import io.epona.broker.replica.ClusterView;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.report.StatusRow;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Selects the facts that {@code epona status} shows on a terminal. */
final class StatusSummary {
    private StatusSummary() {}

    /** Returns the facts of one broker for {@link TerminalReport#printFacts}, after a first one that identifies it. */
    static Map<String, Object> of(String kind, Object name, BrokerStatusSnapshot snapshot) {
        StatusRow status = snapshot.status();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put(kind, name);
        facts.put("servingForMs", Math.max(0, status.nowMs() - status.startedMs()));
        snapshot.cluster().ifPresent(cluster -> facts.put("cluster", describe(cluster)));
        snapshot.site().ifPresent(site -> facts.put("site", describe(site)));
        facts.put("clients", count(status.connections(), "connection") + ", " + count(status.consumers(), "consumer"));
        String destinations = count(snapshot.destinations().size(), "destination");
        facts.put("backlog", count(snapshot.messageCount(), "message") + " in " + destinations);
        facts.put("messages", traffic(status));
        StatusRow.Budgets budgets = status.budgets();
        if (budgets.heapBudgetBytes() > 0) {
            facts.put("heapBudget", size(budgets.heapBudgetUsedBytes()) + " of " + size(budgets.heapBudgetBytes()));
        }
        facts.put("messageMemory", size(status.memoryBytes()) + " of " + size(status.memoryLimitBytes()));
        addStorage(status, facts);
        return facts;
    }

    private static String describe(ClusterView cluster) {
        return "node " + cluster.self().node() + " leads, " + cluster.healthyCount() + " of "
                + cluster.members().size() + " nodes are healthy";
    }

    private static String describe(SiteRow site) {
        String role = site.toMap().get("role") + " in epoch " + site.epoch();
        return site.lagMs() < 0 ? role : role + ", lag " + duration(site.lagMs());
    }

    private static String traffic(StatusRow status) {
        return String.format(
                Locale.ROOT,
                "%,d received, %,d acknowledged, %,d redelivered, %,d dead-lettered, %,d expired",
                status.received(),
                status.acknowledged(),
                status.redelivered(),
                status.deadLettered(),
                status.expired());
    }

    private static void addStorage(StatusRow status, Map<String, Object> facts) {
        StatusRow.Storage storage = status.storage();
        if (storage.journalSegmentBytes() == 0) {
            facts.put("journal", "none, so messages are lost when the broker stops");
            return;
        }
        facts.put("durability", status.durability());
        facts.put("journalBytes", storage.journalBytes());
        facts.put("diskFreeBytes", storage.diskFreeBytes());
        if (status.lastBackupMs() > 0) {
            facts.put("lastBackup", duration(status.nowMs() - status.lastBackupMs()) + " ago");
        }
    }
}
