package io.epona.jms.placement;

import io.epona.jms.request.AdminSession;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.StatusRow;
import io.epona.protocol.report.SubscriptionRow;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the history that a change leaves behind, and the targets without room for their share of the backlog. It
 * assumes that a destination's messages are spread evenly over its slots. For one change; methods block.
 */
final class StorageCheck {
    private final ShardMap before;
    private final ShardMap after;
    private final Findings findings;
    private final List<Backlog> backlogs = new ArrayList<>();

    /** The messages of a queue or durable subscription on one shard, with the limits of its destination. */
    private record Backlog(int shard, String subject, DestinationRow destination, long messages, long bytes) {}

    StorageCheck(ShardMap before, ShardMap after, Findings findings) {
        this.before = before;
        this.after = after;
        this.findings = findings;
    }

    /** Reads a source or a target. Call it for all of them before {@link #checkRoom}. */
    void read(AdminSession shard) throws JMSException {
        Map<String, DestinationRow> topics = new HashMap<>();
        for (DestinationRow row : shard.rows(ReportType.DESTINATIONS, "")) {
            DestinationName name = DestinationName.parse(row.destination());
            if (row.retainedBytes() > 0) {
                checkHistory(shard.shard(), name, row);
            }
            if (!name.isQueue()) {
                topics.put(name.name(), row);
            } else if (row.messages() > 0 && !name.isTemporary()) {
                backlogs.add(new Backlog(shard.shard(), row.destination(), row, row.messages(), row.bytes()));
            }
        }
        for (SubscriptionRow row : shard.rows(ReportType.SUBSCRIPTIONS, "")) {
            if (row.messages() > 0) {
                // A wildcard pattern may have no row, and has no limits of its own.
                DestinationRow topic = topics.computeIfAbsent(
                        row.topic(), name -> ReportType.DESTINATIONS.read(Map.of("destination", "topic://" + name)));
                String subject =
                        topic.destination() + " clientId=" + row.clientId() + " subscription=" + row.subscription();
                backlogs.add(new Backlog(shard.shard(), subject, topic, row.messages(), row.bytes()));
            }
        }
    }

    private void checkHistory(int shard, DestinationName name, DestinationRow row) {
        String values =
                "destination=" + row.destination() + " shard=" + shard + " retainedBytes=" + row.retainedBytes();
        int leaving = name.shardsIn(before) & ~name.shardsIn(after) | ~after.shards();
        if (ShardSets.contains(leaving, shard)) {
            findings.warn("history stays behind, where no replay, seek or catch-up finds it", values);
        } else if (name.ruleIn(after).isPartitioned() && name.shardsIn(before) == ShardSets.of(shard)) {
            findings.warn("history cannot be replayed while its destination is partitioned", values);
        }
    }

    void checkRoom(AdminSession target) throws JMSException {
        Map<String, List<Backlog>> bySubject =
                backlogs.stream().collect(Collectors.groupingBy(Backlog::subject, TreeMap::new, Collectors.toList()));
        long arrivingBytes = 0;
        for (List<Backlog> parts : bySubject.values()) {
            arrivingBytes += checkLimits(parts, target.shard());
        }
        checkRoom(target, "shard=" + target.shard(), arrivingBytes, findings);
    }

    static void checkRoom(AdminSession broker, String which, long arrivingBytes, Findings findings)
            throws JMSException {
        StatusRow status = broker.rows(ReportType.STATUS, "").get(0);
        long freeBytes = status.storage().diskFreeBytes();
        if (status.storage().isDiskFull() || freeBytes < arrivingBytes) {
            findings.warn(
                    "target has no room on its disk",
                    which + " estimatedBytes=" + arrivingBytes + " freeBytes=" + freeBytes);
        }
        long budget = status.budgets().heapBudgetBytes();
        if (budget > 0 && status.budgets().heapBudgetUsedBytes() >= budget - budget / 10) {
            findings.warn(
                    "target has little or no room in its heap",
                    which + " usedBytes=" + status.budgets().heapBudgetUsedBytes() + " budgetBytes=" + budget);
        }
    }

    /** Checks the parts of one queue or subscription, and returns the bytes that the target gains. */
    private long checkLimits(List<Backlog> parts, int target) {
        long messages = 0;
        long bytes = 0;
        long arrivingBytes = 0;
        for (Backlog part : parts) {
            double share = part.shard() == target ? 1 : share(part, target);
            messages += Math.round(share * part.messages());
            bytes += Math.round(share * part.bytes());
            arrivingBytes += part.shard() == target ? 0 : Math.round(share * part.bytes());
        }
        DestinationRow limits = parts.get(0).destination();
        if (arrivingBytes > 0 && (exceeds(messages, limits.maxMessages()) || exceeds(bytes, limits.maxBytes()))) {
            findings.warn(
                    "target has no room within the destination's limits",
                    "destination=" + parts.get(0).subject() + " shard=" + target + " estimatedMessages=" + messages
                            + " maxMessages=" + limits.maxMessages() + " estimatedBytes=" + bytes + " maxBytes="
                            + limits.maxBytes() + " atLimit=" + limits.atLimit());
        }
        return arrivingBytes;
    }

    private static boolean exceeds(long amount, long limit) {
        return limit > 0 && amount > limit;
    }

    /**
     * The fraction of a backlog that goes to a target. Without slots, a shard keeps its backlog unless it is removed.
     */
    private double share(Backlog backlog, int target) {
        DestinationName name = DestinationName.parse(backlog.destination().destination());
        ShardRule from = name.ruleIn(before);
        ShardRule to = name.ruleIn(after);
        return IntStream.range(0, ShardRule.SLOTS)
                .filter(slot -> from.targetOf(slot) == backlog.shard())
                .map(slot -> to.targetOf(slot) == target ? 1 : 0)
                .average()
                .orElse(!ShardSets.contains(after.shards(), backlog.shard()) && to.home() == target ? 1 : 0);
    }
}
