package io.epona.server.monitor;

import io.epona.protocol.row.Metric;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;

/**
 * A Prometheus gauge or counter, as a {@link Metric} annotation defines it.
 *
 * @param column the index of its value in a row
 */
record PrometheusMetric(String fullName, String help, int column) {
    /** The name suffix of counters. */
    static final String COUNTER_SUFFIX = "_total";

    private static final int MS_PER_SECOND = 1_000;

    /** @param labels those of each row */
    MetricSnapshot snapshot(List<List<Object>> rows, List<Labels> labels) {
        if (fullName.endsWith(COUNTER_SUFFIX)) {
            CounterSnapshot.Builder counter = CounterSnapshot.builder()
                    .name(fullName.substring(0, fullName.length() - COUNTER_SUFFIX.length()))
                    .help(help);
            for (int i = 0; i < rows.size(); i++) {
                counter.dataPoint(CounterDataPointSnapshot.builder()
                        .value(valueIn(rows.get(i)))
                        .labels(labels.get(i))
                        .build());
            }
            return counter.build();
        }
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(fullName).help(help);
        for (int i = 0; i < rows.size(); i++) {
            gauge.dataPoint(GaugeDataPointSnapshot.builder()
                    .value(valueIn(rows.get(i)))
                    .labels(labels.get(i))
                    .build());
        }
        return gauge.build();
    }

    /** Converts the column's value to the metric's unit. */
    private double valueIn(List<Object> row) {
        Object value = row.get(column);
        if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        } else if (value instanceof String text) {
            // Reports carry a rate as decimal text.
            return text.isEmpty() ? 0 : fullName.endsWith("_per_second") ? Double.parseDouble(text) : 1;
        }
        double number = ((Number) value).doubleValue();
        return fullName.endsWith("_seconds") || fullName.endsWith("_seconds_total") ? number / MS_PER_SECOND : number;
    }

    /** Returns the metric's row for the table in the manual. */
    String row() {
        return "| `" + fullName + "` | " + help + " |";
    }
}
