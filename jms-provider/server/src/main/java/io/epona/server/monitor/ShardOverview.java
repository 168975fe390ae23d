package io.epona.server.monitor;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.protocol.shard.ShardTask;
import io.epona.protocol.shard.SupervisorState;
import io.epona.server.shell.BrokerReports;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a deployment's shards, for the command line and the console.
 *
 * @param task describes the drain or cancel in progress; empty for none
 * @param isSupervised whether the supervisor of shard 0 works, and so continues a move
 * @param findings the shards that are unreachable or have another map or other users, and the subscriptions that miss
 *     messages
 * @param warnings the other problems, which do not affect exit codes
 */
public record ShardOverview(
        ShardStatus status,
        String task,
        boolean isSupervised,
        List<HealthFinding> findings,
        List<HealthFinding> warnings) {
    /** Reads it from the reachable shards. Blocks. */
    public static ShardOverview of(EponaAdmin admin) throws JMSException {
        ShardStatus status = admin.shards().status();
        SortedMap<Integer, ShardRow> reports = new TreeMap<>();
        for (ShardStatus.Shard shard : status.shards()) {
            if (shard.isReachable() && status.version() != 0) {
                BrokerReports.list(admin.shards(), shard.number(), ReportType.SHARD)
                        .forEach(row -> reports.put(shard.number(), row));
            }
        }
        ShardHealthFindings health =
                new ShardHealthFindings(status, reports, admin.shards().definitionDifferences());
        ShardTask task = ShardTask.parse(reports.containsKey(0) ? reports.get(0).task() : "");
        boolean isSupervised = reports.containsKey(0)
                && SupervisorState.parse(reports.get(0).supervisor()).isConnected();
        return new ShardOverview(
                status, task == null ? "" : task.describe(), isSupervised, health.findings(), health.warnings());
    }

    /** Returns its JSON form. */
    public Row row() {
        return new OverviewRow(
                status.version(),
                status.shards().stream().map(ShardSummaryRow::of).toList(),
                status.rules().stream()
                        .map(rule -> new RuleRow(rule.destinations(), rule.shards(), rule.isUnordered(), rule.move()))
                        .toList(),
                task,
                status.blockers(),
                findings,
                warnings);
    }

    private record OverviewRow(
            long version,
            List<ShardSummaryRow> shards,
            List<RuleRow> rules,
            @Column(omit = Column.Omit.IF_EMPTY) String task,
            List<String> blockers,
            List<HealthFinding> findings,
            List<HealthFinding> warnings)
            implements Row {}

    private record RuleRow(
            String destinations,
            List<Integer> shards,
            @Column("unordered") boolean isUnordered,
            String move) implements Row {}
}
