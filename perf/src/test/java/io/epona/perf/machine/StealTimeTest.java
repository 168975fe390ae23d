package io.epona.perf.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class StealTimeTest {
    @Test
    void shouldAverageTheStealColumnOverTheCpus() {
        String stat = "cpu  1 2 3 4 5 6 7 300 0 0\ncpu0 1 2 3 4 5 6 7 100 0 0\ncpu1 0 0 0 0 0 0 0 200 0 0\nintr 9\n";

        assertEquals(1_500_000_000L, StealTime.parse(stat));
    }
}
