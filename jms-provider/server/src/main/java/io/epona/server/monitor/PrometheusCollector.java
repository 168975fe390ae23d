package io.epona.server.monitor;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.storage.site.SiteRole;
import io.epona.jms.admin.EponaAdmin;
import io.epona.journal.timing.DurationHistogram;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.LatencyBucketRow;
import io.epona.protocol.report.QuotaRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.report.StageLatencyRow;
import io.epona.protocol.report.StatusRow;
import io.epona.protocol.report.SubscriptionRow;
import io.epona.protocol.report.WaitsRow;
import io.epona.server.shell.BrokerReports;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Converts a broker's reports to Prometheus metric snapshots. */
public final class PrometheusCollector {
    /** The histogram of journal sync latency. */
    public static final String SYNC_SECONDS = "epona_sync_seconds";

    /** The histogram of journal read latency. */
    public static final String READ_SECONDS = "epona_journal_read_seconds";

    /** The histograms of message latency between stages. */
    public static final String STAGE_SECONDS = "epona_message_stage_seconds";

    private static final String RELOAD_FAILED = "epona_reload_failed";
    private static final String JOB_FAILING = "epona_background_job_failing";
    private static final String DISK_FREE = "epona_disk_free_bytes";
    private static final double NS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private PrometheusCollector() {}

    /**
     * Collects the metrics of a broker in this JVM, over a connection that does not route. Those of a shard carry its
     * number. Blocks.
     *
     * @param limit the maximum number of destinations with their own series, and likewise of durable subscriptions and
     *     users' quotas
     */
    public static List<MetricSnapshot> of(EponaAdmin admin, int limit) throws JMSException {
        BrokerStatusSnapshot status = BrokerStatusSnapshot.of(admin);
        List<MetricSnapshot> snapshots = new ArrayList<>();
        ShardRow membership = BrokerReports.list(admin, ReportType.SHARD, "").getFirst();
        Labels shard =
                membership.map().isEmpty() ? Labels.EMPTY : Labels.of("shard", Integer.toString(membership.shard()));
        StatusRow broker = status.status();
        snapshots.addAll(MetricGroup.DESTINATION.snapshots(
                topDestinations(status.destinations(), limit), row -> shard.add("destination", row.destination())));
        snapshots.addAll(subscriptions(admin, limit, shard));
        snapshots.addAll(MetricGroup.TOTALS.snapshots(List.of(BrokerTotalsRow.of(status)), _ -> shard));
        snapshots.addAll(MetricGroup.STATUS.snapshots(List.of(broker), _ -> shard));
        snapshots.addAll(MetricGroup.PROTOCOL.snapshots(
                BrokerReports.list(admin, ReportType.PROTOCOLS, ""), row -> shard.add("protocol", row.protocol())));
        snapshots.addAll(MetricGroup.QUOTA.snapshots(
                tightestQuotas(BrokerReports.list(admin, ReportType.QUOTAS, ""), limit),
                row -> shard.add("user", row.user()).add("quota", row.quota())));
        if (!membership.map().isEmpty()) {
            snapshots.addAll(MetricGroup.SHARD.snapshots(List.of(ShardMetricsRow.of(membership)), _ -> shard));
        }
        status.site().map(PrometheusCollector::ofSite).ifPresent(snapshots::addAll);
        snapshots.add(syncs(histogram(BrokerReports.list(admin, ReportType.SYNCS, ""), broker.syncNs(), shard)));
        WaitsRow waits = BrokerReports.list(admin, ReportType.WAITS, "").getFirst();
        snapshots.addAll(MetricGroup.WAITS.snapshots(List.of(waits), _ -> shard));
        snapshots.add(HistogramSnapshot.builder()
                .name(READ_SECONDS)
                .help("Time that a reader thread takes for one read")
                .dataPoint(histogram(BrokerReports.list(admin, ReportType.READS, ""), waits.readNs(), shard))
                .build());
        snapshots.add(stages(BrokerReports.list(admin, ReportType.STAGES, ""), shard));
        return snapshots;
    }

    /** The metrics of a node that has no broker at present. */
    public static List<MetricSnapshot> ofPassive(ClusterView view) {
        List<MetricSnapshot> snapshots = new ArrayList<>(of(view));
        // Of a broker's status, such a node has only the result of its last reload, and its failing jobs.
        StatusRow status = ReportType.STATUS.read(Map.of(
                "reloadError",
                view.self().reloadError(),
                "failingJobs",
                view.diskOf(view.self()).failingJobs()));
        snapshots.add(statusMetric(JOB_FAILING, status));
        snapshots.add(statusMetric(RELOAD_FAILED, status));
        return snapshots;
    }

    /** The broker's metric of fsync latency, for a node that syncs a Raft log without a broker. */
    public static MetricSnapshot ofSyncs(DurationHistogram times) {
        List<LatencyBucketRow> rows = IntStream.range(0, times.size())
                .mapToObj(bucket -> new LatencyBucketRow(times.boundNs(bucket), times.count(bucket)))
                .toList();
        return syncs(histogram(rows, times.sumNs(), Labels.EMPTY));
    }

    private static MetricSnapshot syncs(HistogramDataPointSnapshot times) {
        return HistogramSnapshot.builder()
                .name(SYNC_SECONDS)
                .help("Time to write to the journal, or in a cluster to the Raft log, and fsync it")
                .dataPoint(times)
                .build();
    }

    /** The broker's metric of free disk space, for a node that stores a journal without a broker. */
    public static MetricSnapshot ofFreeDisk(long bytes) {
        return statusMetric(DISK_FREE, ReportType.STATUS.read(Map.of("diskFreeBytes", bytes)));
    }

    private static MetricSnapshot statusMetric(String name, StatusRow status) {
        return MetricGroup.STATUS.snapshots(List.of(status), _ -> Labels.EMPTY).stream()
                .filter(metric -> metric.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** The metrics that every node of a cluster has, with or without a broker. */
    public static List<MetricSnapshot> of(ClusterView view) {
        Member self = view.self();
        ClusterStatusRow cluster = ClusterStatusRow.of(view);
        MetricGroup.NodeRow node = new MetricGroup.NodeRow(
                cluster, self.term(), self.logPosition(), view.members().size(), self.alarm());
        List<MetricGroup.RoleRow> roles = EnumSet.complementOf(EnumSet.of(Role.UNREACHABLE)).stream()
                .map(role -> new MetricGroup.RoleRow(role.label(), role == self.role()))
                .toList();
        List<MetricSnapshot> snapshots = new ArrayList<>();
        snapshots.addAll(MetricGroup.NODE.snapshots(List.of(node), _ -> Labels.EMPTY));
        snapshots.addAll(MetricGroup.ROLE.snapshots(roles, row -> Labels.of("role", row.role())));
        snapshots.addAll(MetricGroup.MEMBER.snapshots(
                cluster.members(), row -> Labels.of("member", Integer.toString(row.node()))));
        return snapshots;
    }

    /** The metrics that both sites have. They have no shard label, so that a change of roles continues their series. */
    public static List<MetricSnapshot> ofSite(SiteRow site) {
        List<MetricGroup.SiteRoleRow> roles = EnumSet.complementOf(EnumSet.of(SiteRole.NONE)).stream()
                .map(SiteRole::label)
                .map(role -> new MetricGroup.SiteRoleRow(role, role.equals(site.role())))
                .toList();
        List<MetricGroup.SiteProblemRow> problems = EnumSet.complementOf(EnumSet.of(SiteProblem.Kind.NONE)).stream()
                .map(SiteProblem.Kind::label)
                .map(problem -> new MetricGroup.SiteProblemRow(problem, problem.equals(site.problem())))
                .toList();
        List<MetricSnapshot> snapshots = new ArrayList<>();
        snapshots.addAll(MetricGroup.SITE.snapshots(List.of(site), _ -> Labels.EMPTY));
        snapshots.addAll(MetricGroup.SITE_ROLE.snapshots(roles, row -> Labels.of("role", row.role())));
        snapshots.addAll(MetricGroup.SITE_PROBLEM.snapshots(problems, row -> Labels.of("problem", row.problem())));
        return snapshots;
    }

    /** The metrics of the durable subscriptions with the largest backlogs. */
    private static List<MetricSnapshot> subscriptions(EponaAdmin admin, int limit, Labels shard) throws JMSException {
        PriorityQueue<SubscriptionRow> largest =
                new PriorityQueue<>(Comparator.comparingLong(SubscriptionRow::messages));
        BrokerReports.forEach(admin, ReportType.SUBSCRIPTIONS, "", row -> {
            if (largest.size() < limit) {
                largest.add(row);
            } else if (limit > 0 && row.messages() > largest.peek().messages()) {
                largest.remove();
                largest.add(row);
            }
        });
        return MetricGroup.SUBSCRIPTION.snapshots(
                List.copyOf(largest),
                row -> Labels.of(
                                "destination", "topic://" + row.topic(),
                                "client_id", row.clientId(),
                                "subscription", row.subscription())
                        .merge(shard));
    }

    /**
     * Selects half of the destinations by depth, and half by traffic since startup. This set rarely changes, which
     * limits the number of series that Prometheus stores.
     */
    static List<DestinationRow> topDestinations(List<DestinationRow> destinations, int limit) {
        if (destinations.size() <= limit) {
            return destinations;
        }
        Set<DestinationRow> first = new LinkedHashSet<>();
        Comparator<DestinationRow> byMessages = Comparator.comparingLong(row -> -row.messages());
        Comparator<DestinationRow> byTraffic = Comparator.comparingLong(row -> -row.received() - row.acknowledged());
        destinations.stream().sorted(byMessages).limit((limit + 1) / 2).forEach(first::add);
        destinations.stream()
                .sorted(byTraffic)
                .filter(row -> !first.contains(row))
                .limit(limit / 2)
                .toList()
                .forEach(first::add);
        return List.copyOf(first);
    }

    /** Selects the quotas that an alert may be about: those that throttle, and then those of which most is used. */
    static List<QuotaRow> tightestQuotas(List<QuotaRow> quotas, int limit) {
        Comparator<QuotaRow> byPressure = Comparator.comparing(QuotaRow::isThrottled)
                .thenComparingDouble(row -> (double) row.used() / Math.max(1, row.limit()))
                .thenComparingLong(QuotaRow::rejections);
        return quotas.stream().sorted(byPressure.reversed()).limit(limit).toList();
    }

    private static MetricSnapshot stages(List<StageLatencyRow> rows, Labels shard) {
        HistogramSnapshot.Builder histogram = HistogramSnapshot.builder()
                .name(STAGE_SECONDS)
                .help("Time that messages take from one stage to the next");
        Map<String, List<StageLatencyRow>> byStage = new LinkedHashMap<>();
        rows.forEach(row ->
                byStage.computeIfAbsent(row.stage(), _ -> new ArrayList<>()).add(row));
        byStage.forEach((stage, own) -> histogram.dataPoint(histogram(
                own.stream().map(StageLatencyRow::bucket).toList(),
                own.getFirst().sumNs(),
                shard.add("stage", stage))));
        return histogram.build();
    }

    private static HistogramDataPointSnapshot histogram(List<LatencyBucketRow> rows, long sumNs, Labels labels) {
        List<Double> bounds = new ArrayList<>();
        List<Number> counts = new ArrayList<>();
        for (LatencyBucketRow row : rows) {
            long boundNs = row.upToNs();
            bounds.add(boundNs == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : boundNs / NS_PER_SECOND);
            counts.add(row.count());
        }
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts))
                .sum(sumNs / NS_PER_SECOND)
                .labels(labels)
                .build();
    }
}
