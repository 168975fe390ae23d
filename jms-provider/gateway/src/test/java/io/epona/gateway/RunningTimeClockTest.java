package io.epona.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunningTimeClockTest {
    private long nowMs = -5;
    private final RunningTimeClock clock = new RunningTimeClock(() -> TimeUnit.MILLISECONDS.toNanos(nowMs));

    @ParameterizedTest
    @CsvSource({"1999, 1999", "2000, 2000", "2001, 2000", "30000, 2000"})
    void shouldCountAtMostTwoTicksOfAPause(long pauseMs, long countedMs) {
        nowMs += pauseMs;
        assertEquals(countedMs, TimeUnit.NANOSECONDS.toMillis(clock.nowNs()));

        nowMs += 1_000;
        assertEquals(countedMs + 1_000, TimeUnit.NANOSECONDS.toMillis(clock.nowNs()));
    }
}
