package io.epona.jms.receive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrefetchOverdraftTest {
    private final PrefetchOverdraft overdraft = new PrefetchOverdraft(1_000, 10_000);
    private long nowNs = -1;

    @BeforeEach
    void beginPeriod() {
        assertEquals(0, pass(0, 50_000));
    }

    /** Passes time in which the consumer takes messages, and returns the overdraft of a grant at its end. */
    private int pass(long ms, int takenCount) {
        for (int i = 0; i < takenCount; i++) {
            overdraft.onTaken();
        }
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
        return overdraft.measure(nowNs);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "5000, 0", "5005, 1", "49995, 8999", "50000, 9000", "50005, 9000"})
    void shouldExtendTheWindowToTwentyMillisecondsOfWorkWithinTheMaximum(int takenCount, int size) {
        assertEquals(size, pass(100, takenCount));
    }

    @Test
    void shouldChangeOnlyAtTheEndOfAPeriod() {
        assertEquals(0, pass(99, 25_000));
        assertEquals(4_000, pass(1, 0));
        assertEquals(4_000, pass(99, 0));
        assertEquals(0, pass(1, 0));
    }

    @Test
    void shouldEndAfterAPause() {
        assertEquals(9_000, pass(100, 50_000));

        assertEquals(0, pass(1_000, 50_000));
    }
}
