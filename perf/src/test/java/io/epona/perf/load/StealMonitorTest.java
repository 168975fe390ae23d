package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class StealMonitorTest {
    private static final long SECOND = 1_000_000_000;

    private final Timeline timeline = new Timeline();
    private long stolenNs;

    private StealMonitor start(boolean mayRestart) {
        timeline.set(0, 0, 5 * SECOND);
        StealMonitor monitor = new StealMonitor(timeline, () -> stolenNs, mayRestart);
        monitor.onStart(0);
        return monitor;
    }

    @Test
    void shouldRestartOnlyOnceMoreThanTwoPercentAreStolen() {
        StealMonitor monitor = start(true);

        stolenNs = SECOND / 10;
        monitor.check(SECOND);
        assertEquals(0, timeline.measuredNs());

        stolenNs++;
        monitor.check(2 * SECOND);
        assertEquals(3 * SECOND, timeline.measuredNs());
        assertEquals(8 * SECOND, timeline.endNs());
    }

    @Test
    void shouldOnlyReportStealIfTheWarmUpIsFixed() {
        StealMonitor monitor = start(false);

        stolenNs = SECOND;
        monitor.check(SECOND);

        assertEquals(0, timeline.measuredNs());
        assertEquals(0.2, monitor.share());
    }

    @Test
    void shouldStopRestartingAfterHalfAMinute() {
        StealMonitor monitor = start(true);

        for (int attempt = 0; attempt < 100; attempt++) {
            monitor.onStart(timeline.measuredNs());
            stolenNs += SECOND;
            monitor.check(timeline.measuredNs() + SECOND);
        }

        assertEquals(30 * SECOND, timeline.measuredNs());
    }
}
