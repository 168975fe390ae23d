package io.epona.jms.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UnsettledSendClockTest {
    private long monotonicMs;
    private long unixTimeMs;
    private final UnsettledSendClock clock =
            new UnsettledSendClock(() -> TimeUnit.MILLISECONDS.toNanos(monotonicMs), () -> unixTimeMs);

    @Test
    void shouldCountTimeInWhichTheMachineWasSuspended() {
        clock.onAdded(1);
        unixTimeMs += 500;

        assertEquals(500, clock.oldestAgeMs());
    }

    @Test
    void shouldIgnoreAWallClockThatIsSetBack() {
        clock.onAdded(1);
        monotonicMs += 500;
        unixTimeMs -= 9_000;

        assertEquals(500, clock.oldestAgeMs());
    }

    @Test
    void shouldBoundTheAgeCloselyInAStreamThatNeverDrains() {
        int window = 10;
        for (long sequence = 1; sequence <= 1_000; sequence++) {
            clock.onAdded(sequence);
            monotonicMs++;
            clock.onSettledTo(sequence - window);
            long ageMs = clock.oldestAgeMs();
            assertTrue(ageMs >= Math.min(sequence, window) && ageMs < window + 64, "ageMs=" + ageMs);
        }
        clock.onSettledTo(1_000);

        assertEquals(0, clock.oldestAgeMs());
    }
}
