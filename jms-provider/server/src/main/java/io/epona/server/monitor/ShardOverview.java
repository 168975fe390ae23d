package io.epona.server.monitor;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.server.shell.BrokerReports;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a deployment's shards, for the command line and the console.
 *
 * @param findings the shards that are unreachable, or disagree with the others
 */
public record ShardOverview(ShardStatus status, List<HealthFinding> findings) {
    /** Reads it from the reachable shards. Blocks. */
    public static ShardOverview of(EponaAdmin admin) throws JMSException {
        ShardStatus status = admin.shards().status();
        long newest = status.shards().stream()
                .mapToLong(ShardStatus.Shard::version)
                .max()
                .orElse(0);
        List<HealthFinding> findings = new ArrayList<>();
        SortedMap<Integer, Long> accessHashes = new TreeMap<>();
        for (ShardStatus.Shard shard : status.shards()) {
            if (!shard.isReachable()) {
                findings.add(finding(
                        shard.number(),
                        "is unreachable",
                        "address=" + shard.address(),
                        "start it, or check the network"));
                continue;
            } else if (shard.version() < newest) {
                findings.add(finding(
                        shard.number(),
                        "has an old shard map",
                        "version=" + shard.version() + " newest=" + newest,
                        "run epona shards resume"));
            }
            BrokerReports.list(admin.shards(), shard.number(), ReportType.SHARD)
                    .forEach(row -> accessHashes.put(shard.number(), row.accessHash()));
        }
        // An older shard does not report the hash.
        accessHashes.values().removeIf(hash -> hash == 0);
        accessHashes.forEach((shard, hash) -> {
            if (!hash.equals(accessHashes.get(accessHashes.firstKey()))) {
                findings.add(finding(
                        shard,
                        "has other users, roles or permissions",
                        "comparedWith=" + accessHashes.firstKey(),
                        "give all shards the same files"));
            }
        });
        return new ShardOverview(status, findings);
    }

    private static HealthFinding finding(int shard, String problem, String values, String remedy) {
        return new HealthFinding(
                "shard " + shard,
                problem + ": " + values,
                remedy,
                "Shard " + shard + " " + problem + ". " + FindingPhrases.sentence(remedy));
    }

    /** Returns its JSON form. */
    public Row row() {
        return new OverviewRow(
                status.version(),
                status.shards().stream().map(ShardSummaryRow::of).toList(),
                status.rules().stream()
                        .map(rule -> new RuleRow(rule.destinations(), rule.shards(), rule.isUnordered(), rule.move()))
                        .toList(),
                status.blockers(),
                findings);
    }

    private record OverviewRow(
            long version,
            List<ShardSummaryRow> shards,
            List<RuleRow> rules,
            List<String> blockers,
            List<HealthFinding> findings)
            implements Row {}

    private record RuleRow(
            String destinations,
            List<Integer> shards,
            @Column("unordered") boolean isUnordered,
            String move) implements Row {}
}
