package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SteadyStateDetectorTest {
    private final SteadyStateDetector detector = new SteadyStateDetector();

    @Test
    void shouldWaitWhileTheRateRisesSlowly() {
        double rate = 1_000;
        for (int second = 0; second < 40; second++) {
            rate *= 1.03;
            detector.add(rate, 0);
            assertFalse(detector.isSteady(), "second=" + second);
        }
        for (int second = 0; second < 60; second++) {
            detector.add(rate * (second % 2 == 0 ? 0.9 : 1.1), 0);
        }

        assertTrue(detector.isSteady());
    }

    @Test
    void shouldWaitOnAPlateauWhileCompilersWork() {
        long compilerNs = 0;
        for (int second = 0; second < 10; second++) {
            compilerNs += 500_000_000;
            detector.add(1_000, compilerNs);
            assertFalse(detector.isSteady(), "second=" + second);
        }
        detector.add(1_000, compilerNs);
        detector.add(1_000, compilerNs);

        assertTrue(detector.isSteady());
    }

    @Test
    void shouldNotTakeAStallForASteadyRate() {
        for (int second = 0; second < 10; second++) {
            detector.add(0, 0);
        }

        assertFalse(detector.isSteady());
    }
}
