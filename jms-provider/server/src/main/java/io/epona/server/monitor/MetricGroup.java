package io.epona.server.monitor;

import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.ProtocolRow;
import io.epona.protocol.report.QuotaRow;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.report.StatusRow;
import io.epona.protocol.report.SubscriptionRow;
import io.epona.protocol.report.WaitsRow;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;
import io.epona.protocol.row.RowComponent;
import io.epona.protocol.row.RowType;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The metrics that the {@link Metric} annotations of one record define. Each row gives one series of each.
 *
 * @param prefix the start of their names
 * @param <R> the record
 */
record MetricGroup<R extends Row>(String prefix, Class<R> rowClass) {
    static final MetricGroup<DestinationRow> DESTINATION =
            new MetricGroup<>("epona_destination_", DestinationRow.class);
    static final MetricGroup<SubscriptionRow> SUBSCRIPTION =
            new MetricGroup<>("epona_subscription_", SubscriptionRow.class);
    static final MetricGroup<BrokerTotalsRow> TOTALS = new MetricGroup<>("epona_", BrokerTotalsRow.class);
    static final MetricGroup<StatusRow> STATUS = new MetricGroup<>("epona_", StatusRow.class);
    static final MetricGroup<WaitsRow> WAITS = new MetricGroup<>("epona_", WaitsRow.class);
    static final MetricGroup<ProtocolRow> PROTOCOL = new MetricGroup<>("epona_protocol_", ProtocolRow.class);
    static final MetricGroup<QuotaRow> QUOTA = new MetricGroup<>("epona_quota_", QuotaRow.class);
    static final MetricGroup<ShardMetricsRow> SHARD = new MetricGroup<>("epona_shard_", ShardMetricsRow.class);
    static final MetricGroup<NodeRow> NODE = new MetricGroup<>("epona_cluster_", NodeRow.class);
    static final MetricGroup<RoleRow> ROLE = new MetricGroup<>("epona_cluster_", RoleRow.class);
    static final MetricGroup<MemberStatusRow> MEMBER =
            new MetricGroup<>("epona_cluster_member_", MemberStatusRow.class);
    static final MetricGroup<SiteRow> SITE = new MetricGroup<>("epona_site_", SiteRow.class);
    static final MetricGroup<SiteRoleRow> SITE_ROLE = new MetricGroup<>("epona_site_", SiteRoleRow.class);
    static final MetricGroup<SiteProblemRow> SITE_PROBLEM = new MetricGroup<>("epona_site_", SiteProblemRow.class);

    static final List<MetricGroup<?>> ALL = List.of(
            DESTINATION,
            SUBSCRIPTION,
            TOTALS,
            STATUS,
            WAITS,
            PROTOCOL,
            QUOTA,
            SHARD,
            NODE,
            ROLE,
            MEMBER,
            SITE,
            SITE_ROLE,
            SITE_PROBLEM);

    /** The metrics of a cluster node. */
    record NodeRow(
            @Inline ClusterStatusRow cluster,

            @Metric(name = "term", help = "Current Raft term of this node; -1 if unknown")
            long term,

            @Metric(
                    name = "commit_position_bytes",
                    help =
                            "Commit position of the Raft log, as known to this node; without a leader, the end of its log")
            long logPosition,

            @Metric(name = "members", help = "Configured cluster members")
            long memberCount,

            @Metric(name = "diverged", help = "1 while this node holds committed data that the quorum lacks")
            String ownAlarm)
            implements Row {}

    /** One of the roles that a node can have. */
    record RoleRow(
            String role,

            @Column("current") @Metric(name = "role", help = "1 for the current `role` of this node, 0 for the others")
            boolean isCurrent)
            implements Row {}

    /** One of the roles that a site can have. */
    record SiteRoleRow(
            String role,

            @Column("current") @Metric(name = "role", help = "1 for the current `role` of this site, 0 for the others")
            boolean isCurrent)
            implements Row {}

    /** One of the problems that a site can have. */
    record SiteProblemRow(
            String problem,

            @Column("current")
            @Metric(name = "problem", help = "1 for the current `problem` of site replication, 0 for the others")
            boolean isCurrent)
            implements Row {}

    List<PrometheusMetric> metrics() {
        List<RowComponent> columns = RowType.of(rowClass).columns();
        List<PrometheusMetric> metrics = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            Metric metric = columns.get(i).annotation(Metric.class);
            if (metric != null) {
                metrics.add(new PrometheusMetric(prefix + metric.name(), metric.help(), i));
            }
        }
        return metrics;
    }

    /** @param labelling gives the labels of a row's series */
    List<MetricSnapshot> snapshots(List<R> rows, Function<R, Labels> labelling) {
        List<List<Object>> values =
                rows.stream().map(RowType.of(rowClass)::values).toList();
        // All metrics share the labels, to save heap.
        List<Labels> labels = rows.stream().map(labelling).toList();
        return metrics().stream().map(metric -> metric.snapshot(values, labels)).toList();
    }
}
