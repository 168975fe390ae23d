package io.epona.jms.receive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrefetchWindowTest {
    private PrefetchWindow window = new PrefetchWindow(1_000, 10_000);
    private long nowNs;

    /** Passes a period in which the consumer takes messages, and returns the new size. */
    private int pass(long ms, int takenCount) {
        for (int i = 0; i < takenCount; i++) {
            window.onTaken();
        }
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
        window.endPeriod(nowNs);
        return window.size();
    }

    private int passWaiting(long ms, int takenCount) {
        window.onEmpty();
        window.onLimiting();
        return pass(ms, takenCount);
    }

    @Test
    void shouldDoubleUpToTheMaximum() {
        List<Integer> sizes = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            sizes.add(passWaiting(100, 50_000));
        }

        assertEquals(List.of(2_000, 4_000, 8_000, 10_000, 10_000), sizes);
    }

    @ParameterizedTest
    @CsvSource({"100, 4999, 1000", "100, 5000, 2000", "100, 5001, 2000", "200, 9999, 1000", "100, 0, 1000"})
    void shouldGrowOnlyIfTheWindowIsAtMostTwentyMillisecondsOfWork(long ms, int takenCount, int size) {
        assertEquals(size, passWaiting(ms, takenCount));
    }

    @Test
    void shouldNotGrowUnlessTheWindowHasMadeTheConsumerWaitInThatPeriod() {
        window.onLimiting();
        assertEquals(1_000, pass(100, 50_000));

        window.onEmpty();
        assertEquals(1_000, pass(100, 50_000), "the byte limit is what it waits for");
    }

    private void growTo8000() {
        for (int i = 0; i < 3; i++) {
            passWaiting(100, 50_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"8001, 8000", "8000, 8000", "7999, 1599", "100, 1000", "0, 1000"})
    void shouldShrinkIfTheWindowIsMoreThanAPeriodOfWorkForTwoSeconds(int takenCount, int size) {
        growTo8000();
        for (int i = 0; i < 19; i++) {
            assertEquals(8_000, pass(100, takenCount));
        }

        assertEquals(size, pass(100, takenCount));
    }

    @Test
    void shouldKeepItsSizeOverShortPauses() {
        growTo8000();
        for (int i = 0; i < 3; i++) {
            assertEquals(8_000, pass(1_900, 0));
            assertEquals(8_000, pass(100, 8_000));
        }
    }

    @ParameterizedTest
    @CsvSource({"20000, 8000", "19999, 1000"})
    void shouldShrinkForAConsumerThatRunsOutOfMessagesOnlyIfItIsNearlyIdle(int takenCount, int size) {
        growTo8000();

        assertEquals(size, passWaiting(2_000, takenCount));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldKeepFetchingOnDemand(int size) {
        window = new PrefetchWindow(size, 10_000);

        assertEquals(size, passWaiting(100, 50_000));
    }
}
