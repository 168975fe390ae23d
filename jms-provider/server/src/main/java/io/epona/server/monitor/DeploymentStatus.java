package io.epona.server.monitor;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The status of all shards. Each is judged by its own reports, since limits and budgets apply per shard.
 *
 * @param snapshots those of the reachable shards, by number
 */
public record DeploymentStatus(ShardOverview overview, SortedMap<Integer, BrokerStatusSnapshot> snapshots) {
    /** Reads it from a broker that has shards. Blocks. */
    public static DeploymentStatus of(EponaAdmin admin) throws JMSException {
        ShardOverview overview = ShardOverview.of(admin);
        SortedMap<Integer, BrokerStatusSnapshot> snapshots = new TreeMap<>();
        for (ShardStatus.Shard shard : overview.status().shards()) {
            if (shard.isReachable()) {
                snapshots.put(shard.number(), BrokerStatusSnapshot.of(admin.shards(), shard.number()));
            }
        }
        return new DeploymentStatus(overview, snapshots);
    }

    /** The problems between the shards, followed by those of each. */
    public List<HealthFinding> findings() {
        List<HealthFinding> findings = new ArrayList<>(overview.findings());
        for (ShardStatus.Rule rule : overview.status().rules()) {
            // An interrupted move would otherwise hold delivery unnoticed.
            if (!rule.move().isEmpty()) {
                findings.add(new HealthFinding(
                        "shards",
                        "have an unfinished move: destinations=" + rule.destinations() + " phase=" + rule.move(),
                        "see epona shards status, and run epona shards resume if it was interrupted",
                        "The shards have an unfinished move of " + rule.destinations()
                                + ". If it was interrupted, run epona shards resume."));
            }
        }
        snapshots.forEach((shard, snapshot) ->
                HealthFinding.in(snapshot).forEach(finding -> findings.add(finding.onShard(shard))));
        return findings;
    }

    /** See {@link HealthFinding#queuesWithoutConsumers}. */
    public List<HealthFinding> queuesWithoutConsumers() {
        List<HealthFinding> warnings = new ArrayList<>();
        snapshots.forEach((shard, snapshot) -> HealthFinding.queuesWithoutConsumers(snapshot)
                .forEach(warning -> warnings.add(warning.onShard(shard))));
        return warnings;
    }

    /** The JSON form of each shard; a reachable one has its {@code status}. */
    public List<Row> shardRows() {
        return overview.status().shards().stream()
                .<Row>map(shard -> new ShardStatusRow(
                        ShardSummaryRow.of(shard),
                        shard.isReachable() ? snapshots.get(shard.number()).statusColumns() : null,
                        shard.isReachable()
                                ? snapshots.get(shard.number()).site().orElse(null)
                                : null))
                .toList();
    }

    private record ShardStatusRow(
            @Inline ShardSummaryRow shard,
            @Column(omit = IF_NULL) Map<String, Object> status,
            @Column(omit = IF_NULL) SiteRow site)
            implements Row {}

    /** The shards that have not responded. */
    public List<Integer> unreachable() {
        return overview.status().shards().stream()
                .filter(shard -> !shard.isReachable())
                .map(ShardStatus.Shard::number)
                .toList();
    }

    /** Counts a destination once, on however many shards it is. */
    public long destinationCount() {
        return snapshots.values().stream()
                .flatMap(snapshot -> snapshot.destinations().stream())
                .map(DestinationRow::destination)
                .distinct()
                .count();
    }

    /** The number in all destinations. */
    public long messageCount() {
        return snapshots.values().stream()
                .mapToLong(BrokerStatusSnapshot::messageCount)
                .sum();
    }
}
