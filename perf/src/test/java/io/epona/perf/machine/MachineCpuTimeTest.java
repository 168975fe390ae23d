package io.epona.perf.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MachineCpuTimeTest {
    private static final long SECOND = 1_000_000_000;
    private static final MachineCpuTime BOOT = of("0 0 0 0 0 0 0 0 0 0");

    private static MachineCpuTime of(String ticks) {
        return MachineCpuTime.parse("cpu  " + ticks + "\ncpu0 1\ncpu1 1\nintr 5\n");
    }

    @Test
    void shouldAverageTheStealTimeOverTheCpus() {
        assertEquals(SECOND / 2, of("1 2 3 4 5 6 7 100 0 0").stealPerCpuNs());
        assertEquals(0, of("1 2 3 4").stealPerCpuNs());
    }

    @Test
    void shouldCountOtherProcessesOnlyIfNoTimeWasToSpare() {
        assertEquals(0.5, of("700 100 150 40 10 0 0 0 0 0").foreignShareSince(BOOT, SECOND * 9 / 2));
        assertEquals(0, of("700 0 100 200 0 0 0 0 0 0").foreignShareSince(BOOT, SECOND));
        assertEquals(0, of("1000 0 0 0 0 0 0 0 0 0").foreignShareSince(BOOT, 10 * SECOND));
        assertEquals(0, BOOT.foreignShareSince(BOOT, 0));
    }
}
