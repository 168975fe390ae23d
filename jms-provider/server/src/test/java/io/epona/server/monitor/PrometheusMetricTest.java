package io.epona.server.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrometheusMetricTest {
    @ParameterizedTest
    @CsvSource({"epona_quota_throttled_seconds_total, 1.5", "epona_quota_rejections_total, 1500"})
    void shouldConvertOnlyACounterOfTimeToSeconds(String name, double expected) {
        CounterSnapshot counter = (CounterSnapshot)
                new PrometheusMetric(name, "help", 0).snapshot(List.of(List.of(1_500L)), List.of(Labels.EMPTY));

        assertEquals(expected, counter.getDataPoints().getFirst().getValue());
    }
}
