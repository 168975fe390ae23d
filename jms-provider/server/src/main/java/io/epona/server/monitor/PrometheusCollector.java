package io.epona.server.monitor;

import static io.epona.server.monitor.BrokerStatusSnapshot.is;
import static io.epona.server.monitor.BrokerStatusSnapshot.number;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.jms.admin.EponaAdmin;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Converts a broker's reports to Prometheus metric snapshots. */
public final class PrometheusCollector {
    /** The histogram of journal sync latency. */
    public static final String SYNC_SECONDS = "epona_sync_seconds";

    /** The histograms of message latency between stages. */
    public static final String STAGE_SECONDS = "epona_message_stage_seconds";

    private static final double NS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private PrometheusCollector() {}

    /**
     * Collects the metrics of a broker in this JVM, over a connection that does not route. Those of a shard carry its number. Blocks.
     *
     * @param limit the maximum number of destinations with their own series, and likewise of durable subscriptions
     */
    public static List<MetricSnapshot> of(EponaAdmin admin, int limit) throws JMSException {
        BrokerStatusSnapshot status = BrokerStatusSnapshot.of(admin);
        List<MetricSnapshot> snapshots = new ArrayList<>();
        Map<String, Object> membership =
                BrokerStatusSnapshot.rows(admin, "shard", "").get(0);
        Labels shard = membership.get("map").equals("")
                ? Labels.EMPTY
                : Labels.of("shard", membership.get("shard").toString());
        List<Map<String, Object>> shown = topDestinations(status.destinations(), limit);
        List<Labels> labels = shown.stream()
                .map(row -> shard.add("destination", row.get("destination").toString()))
                .toList();
        for (PrometheusMetric metric : PrometheusMetric.allOf(PrometheusMetric.MetricScope.DESTINATION)) {
            snapshots.add(snapshot(metric, shown, labels));
        }
        snapshots.addAll(subscriptions(admin, limit, shard));
        Map<String, Object> broker = broker(status);
        for (PrometheusMetric metric : PrometheusMetric.allOf(PrometheusMetric.MetricScope.BROKER)) {
            snapshots.add(snapshot(metric, List.of(broker), List.of(shard)));
        }
        snapshots.addAll(protocols(admin, shard));
        snapshots.add(HistogramSnapshot.builder()
                .name(SYNC_SECONDS)
                .help("Time to write to the journal and fsync it")
                .dataPoint(histogram(BrokerStatusSnapshot.rows(admin, "syncs", ""), number(broker, "syncNs"), shard))
                .build());
        snapshots.add(stages(BrokerStatusSnapshot.rows(admin, "stages", ""), shard));
        return snapshots;
    }

    /** The metrics of a node that has no broker at present. */
    public static List<MetricSnapshot> ofStandby(ClusterView view) {
        List<MetricSnapshot> snapshots = new ArrayList<>(of(view));
        snapshots.add(snapshot(
                PrometheusMetric.RELOAD_FAILED,
                List.of(ClusterStatusJsonFields.of(view, view.self())),
                List.of(Labels.EMPTY)));
        return snapshots;
    }

    /** The metrics that every node of a cluster has, with or without a broker. */
    public static List<MetricSnapshot> of(ClusterView view) {
        Member self = view.self();
        Map<String, Object> node = new HashMap<>(ClusterStatusJsonFields.of(view));
        node.put("term", self.term());
        node.put("logPosition", self.logPosition());
        node.put("memberCount", (long) view.members().size());
        node.put("ownAlarm", self.alarm());
        List<MetricSnapshot> snapshots = new ArrayList<>();
        for (PrometheusMetric metric : PrometheusMetric.allOf(PrometheusMetric.MetricScope.CLUSTER)) {
            snapshots.add(snapshot(metric, List.of(node), List.of(Labels.EMPTY)));
        }
        Set<Role> roles = EnumSet.complementOf(EnumSet.of(Role.UNREACHABLE));
        snapshots.add(snapshot(
                PrometheusMetric.ROLE,
                roles.stream()
                        .map(role -> Map.<String, Object>of("current", role == self.role()))
                        .toList(),
                roles.stream().map(role -> Labels.of("role", role.label())).toList()));
        List<Map<String, Object>> members = view.members().stream()
                .map(member -> ClusterStatusJsonFields.of(view, member))
                .toList();
        List<Labels> labels = view.members().stream()
                .map(member -> Labels.of("member", Integer.toString(member.node())))
                .toList();
        for (PrometheusMetric metric : PrometheusMetric.allOf(PrometheusMetric.MetricScope.MEMBER)) {
            snapshots.add(snapshot(metric, members, labels));
        }
        return snapshots;
    }

    /** The metrics of the durable subscriptions with the largest backlogs. */
    private static List<MetricSnapshot> subscriptions(EponaAdmin admin, int limit, Labels shard) throws JMSException {
        PriorityQueue<Map<String, Object>> largest =
                new PriorityQueue<>(Comparator.comparingLong(row -> number(row, "messages")));
        admin.forEachRow("subscriptions", "", row -> {
            if (largest.size() < limit) {
                largest.add(row);
            } else if (limit > 0 && number(row, "messages") > number(largest.peek(), "messages")) {
                largest.remove();
                largest.add(row);
            }
        });
        List<Map<String, Object>> shown = List.copyOf(largest);
        List<Labels> labels = shown.stream()
                .map(row -> Labels.of(
                                "destination", "topic://" + row.get("topic"),
                                "client_id", row.get("clientId").toString(),
                                "subscription", row.get("subscription").toString())
                        .merge(shard))
                .toList();
        return PrometheusMetric.allOf(PrometheusMetric.MetricScope.SUBSCRIPTION).stream()
                .map(metric -> snapshot(metric, shown, labels))
                .toList();
    }

    private static List<MetricSnapshot> protocols(EponaAdmin admin, Labels shard) throws JMSException {
        List<Map<String, Object>> rows = BrokerStatusSnapshot.rows(admin, "protocols", "");
        List<Labels> labels = rows.stream()
                .map(row -> shard.add("protocol", row.get("protocol").toString()))
                .toList();
        return PrometheusMetric.allOf(PrometheusMetric.MetricScope.PROTOCOL).stream()
                .map(metric -> snapshot(metric, rows, labels))
                .toList();
    }

    private static Map<String, Object> broker(BrokerStatusSnapshot status) {
        Map<String, Object> broker = new HashMap<>(status.status());
        Runtime runtime = Runtime.getRuntime();
        broker.put("heapBytes", runtime.totalMemory() - runtime.freeMemory());
        broker.put("heapLimitBytes", runtime.maxMemory());
        broker.put("destinations", (long) status.destinations().size());
        broker.put("messages", status.sum("messages"));
        broker.put("slowConsumers", (long) status.slowConsumers().size());
        long deadLetters = 0;
        long oldestMs = 0;
        for (Map<String, Object> each : status.destinations()) {
            deadLetters += is(each, "deadLetterQueue") ? number(each, "messages") : 0;
            oldestMs = Math.max(oldestMs, number(each, "oldestMs"));
        }
        broker.put("deadLetters", deadLetters);
        broker.put("oldestMs", oldestMs);
        return broker;
    }

    /**
     * Selects half of the destinations by depth, and half by traffic since startup. This set rarely changes, which
     * limits the number of series that Prometheus stores.
     */
    static List<Map<String, Object>> topDestinations(List<Map<String, Object>> destinations, int limit) {
        if (destinations.size() <= limit) {
            return destinations;
        }
        Set<Map<String, Object>> first = new LinkedHashSet<>();
        Comparator<Map<String, Object>> byMessages = Comparator.comparingLong(row -> -number(row, "messages"));
        Comparator<Map<String, Object>> byTraffic =
                Comparator.comparingLong(row -> -number(row, "received") - number(row, "acknowledged"));
        destinations.stream().sorted(byMessages).limit((limit + 1) / 2).forEach(first::add);
        destinations.stream()
                .sorted(byTraffic)
                .filter(row -> !first.contains(row))
                .limit(limit / 2)
                .toList()
                .forEach(first::add);
        return List.copyOf(first);
    }

    /** @param labels of each row, shared by all metrics to save heap */
    private static MetricSnapshot snapshot(
            PrometheusMetric metric, List<Map<String, Object>> rows, List<Labels> labels) {
        if (metric.isCounter()) {
            String name = metric.fullName();
            CounterSnapshot.Builder counter = CounterSnapshot.builder()
                    .name(name.substring(0, name.length() - PrometheusMetric.COUNTER_SUFFIX.length()))
                    .help(metric.help());
            for (int i = 0; i < rows.size(); i++) {
                counter.dataPoint(CounterDataPointSnapshot.builder()
                        .value(metric.valueIn(rows.get(i)))
                        .labels(labels.get(i))
                        .build());
            }
            return counter.build();
        }
        GaugeSnapshot.Builder gauge =
                GaugeSnapshot.builder().name(metric.fullName()).help(metric.help());
        for (int i = 0; i < rows.size(); i++) {
            gauge.dataPoint(GaugeDataPointSnapshot.builder()
                    .value(metric.valueIn(rows.get(i)))
                    .labels(labels.get(i))
                    .build());
        }
        return gauge.build();
    }

    private static MetricSnapshot stages(List<Map<String, Object>> rows, Labels shard) {
        HistogramSnapshot.Builder histogram = HistogramSnapshot.builder()
                .name(STAGE_SECONDS)
                .help("Time that messages take from one stage to the next");
        Map<Object, List<Map<String, Object>>> byStage = new LinkedHashMap<>();
        rows.forEach(row -> byStage.computeIfAbsent(row.get("stage"), key -> new ArrayList<>())
                .add(row));
        byStage.forEach((stage, own) ->
                histogram.dataPoint(histogram(own, number(own.get(0), "sumNs"), shard.add("stage", stage.toString()))));
        return histogram.build();
    }

    private static HistogramDataPointSnapshot histogram(List<Map<String, Object>> rows, long sumNs, Labels labels) {
        List<Double> bounds = new ArrayList<>();
        List<Number> counts = new ArrayList<>();
        for (Map<String, Object> row : rows) {
            long boundNs = number(row, "upToNs");
            bounds.add(boundNs == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : boundNs / NS_PER_SECOND);
            counts.add(number(row, "count"));
        }
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts))
                .sum(sumNs / NS_PER_SECOND)
                .labels(labels)
                .build();
    }
}
