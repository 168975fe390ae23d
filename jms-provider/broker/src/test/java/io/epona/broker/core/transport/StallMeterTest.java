package io.epona.broker.core.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallMeterTest {
    private long nowNs;
    private final StallMeter meter = new StallMeter(() -> nowNs);

    @Test
    void shouldAddUpTheTasksOfACycleButNotIdleTime() {
        cycle(3, 4);
        nowNs += 100;
        cycle(5);

        assertEquals(7, meter.longestNs());
    }

    @ParameterizedTest
    @CsvSource({"59, 7", "60, 7", "119, 7", "120, 0"})
    void shouldForgetAStallAfterTheNextMinute(int laterS, long expectedNs) {
        cycle(7);

        nowNs += TimeUnit.SECONDS.toNanos(laterS);

        assertEquals(expectedNs, meter.longestNs());
    }

    private void cycle(long... tasksNs) {
        for (long taskNs : tasksNs) {
            meter.onWork();
            nowNs += taskNs;
        }
        meter.onCycleEnded();
    }
}
