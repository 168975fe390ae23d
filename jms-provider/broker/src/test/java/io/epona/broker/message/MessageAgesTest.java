package io.epona.broker.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MessageAgesTest {
    private static final long START_MS = 1_800_000_000_000L;
    private static final long AHEAD = TimeUnit.MILLISECONDS.toMicros(START_MS + TimeUnit.HOURS.toMillis(2));

    private long passedMs;
    private final MessageAges ages = new MessageAges(() -> START_MS + passedMs);

    private void sample(long number) {
        ages.sample(number, () -> TimeUnit.MILLISECONDS.toNanos(passedMs));
    }

    @Test
    void shouldUnderestimateAnAgeSlightlyAndNeverOverestimateIt() {
        for (; passedMs < 100_000; passedMs++) {
            sample(AHEAD + passedMs);
        }

        for (long arrivedMs = 0; arrivedMs < passedMs; arrivedMs += 997) {
            long errorMs = ages.arrivalMs(AHEAD + arrivedMs) - START_MS - arrivedMs;
            assertTrue(errorMs >= 0 && errorMs <= (passedMs - arrivedMs) / 64, "arrivedMs=" + arrivedMs);
            assertTrue(ages.lastNumberBefore(START_MS + arrivedMs) < AHEAD + arrivedMs, "arrivedMs=" + arrivedMs);
        }
    }

    @Test
    void shouldNotNeedADutyCycleToNoticeThatTheClockHasCaughtUp() {
        sample(AHEAD);
        passedMs = TimeUnit.HOURS.toMillis(2);

        assertEquals(START_MS + passedMs, ages.arrivalMs(AHEAD));
        assertTrue(ages.lastNumberBefore(START_MS + passedMs - 1) < AHEAD);
    }

    @Test
    void shouldTakeNumbersAsTimesOnceTheClockHasCaughtUp() {
        sample(AHEAD);
        passedMs = TimeUnit.HOURS.toMillis(2);

        sample(AHEAD);

        assertEquals(START_MS + passedMs, ages.arrivalMs(AHEAD));
    }
}
