package io.epona.perf.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.perf.result.JsonFieldReader;
import io.epona.perf.result.SampleResults;
import io.epona.perf.result.Throughput;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class MeasuredFiguresTest {
    @Test
    void shouldStoreAPercentileOfTooFewLatenciesButLeaveItOutOfTheMedian() {
        Histogram latencies = new Histogram(3);
        latencies.recordValueWithCount(1_000_000, 9_999);
        MeasuredFigures measured =
                MeasuredFigures.of(SampleResults.of("few", new Throughput(0, 1, 1, 0, 10), latencies));

        MeasuredFigures stored = MeasuredFigures.ofMap(new JsonFieldReader("test", measured.toMap()));

        assertEquals(1, stored.figures().get("send p99.9, ms"), 0.01);
        assertEquals(0, MedianAndRange.of(List.of(stored), "send p99.9, ms").count());
        assertEquals(1, MedianAndRange.of(List.of(stored), "send p99, ms").count());
    }
}
