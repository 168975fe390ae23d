package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SendPacerTest {
    @Test
    void shouldKeepTheScheduleOfALateSender() {
        long startNs = System.nanoTime() - 1_000_000_000L;
        SendPacer pace = SendPacer.openLoop(startNs, () -> startNs, 1_000);

        for (int i = 0; i < 1_000; i++) {
            assertEquals(startNs + i * 1_000_000L, pace.awaitNext());
        }
    }

    @Test
    void shouldSkipSendsLeftOverFromTheWarmUp() {
        long startNs = System.nanoTime() - 2_000_000_000L;
        long measuredNs = startNs + 1_000_000_000L;
        SendPacer pace = SendPacer.openLoop(startNs, () -> measuredNs, 1_000);

        assertEquals(measuredNs, pace.awaitNext());
        assertEquals(measuredNs + 1_000_000L, pace.awaitNext(), "what is late since then is not left out");
    }

    @Test
    void shouldSkipSendsLeftOverFromADiscardedMeasurement() {
        long startNs = System.nanoTime() - 2_000_000_000L;
        long[] measuredNs = {startNs};
        SendPacer pace = SendPacer.openLoop(startNs, () -> measuredNs[0], 1_000);
        pace.awaitNext();

        measuredNs[0] += 1_000_000_000L;

        assertEquals(measuredNs[0], pace.awaitNext());
    }

    @Test
    void shouldNotSendAheadOfSchedule() {
        long startNs = System.nanoTime() + 20_000_000L;

        long intendedNs = SendPacer.openLoop(startNs, () -> startNs, 1).awaitNext();

        assertEquals(startNs, intendedNs);
        assertTrue(System.nanoTime() - startNs >= 0);
    }

    @Test
    void shouldNotDriftAtFractionalNanosecondIntervals() {
        long startNs = System.nanoTime() - 10_000_000_000L;
        SendPacer pace = SendPacer.openLoop(startNs, () -> startNs, 30_000);
        long last = 0;
        for (int i = 0; i <= 300_000; i++) {
            last = pace.awaitNext();
        }

        assertEquals(startNs + 10_000_000_000L, last, 2);
    }

    @Test
    void shouldCatchUpOnlyUntilTheDeadline() {
        long nowNs = System.nanoTime();

        assertEquals(
                1,
                SendPacer.switchingAt(() -> nowNs + 60_000_000_000L, () -> 1, () -> () -> 2)
                        .awaitNext());
        assertEquals(
                2, SendPacer.switchingAt(() -> nowNs, () -> 1, () -> () -> 2).awaitNext());
    }
}
