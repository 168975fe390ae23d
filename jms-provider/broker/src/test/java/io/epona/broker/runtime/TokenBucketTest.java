package io.epona.broker.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenBucketTest {
    private static final long SECOND_NS = 1_000_000_000;

    @Test
    void shouldStartFullAndSaveNoMoreThanItsCapacity() {
        TokenBucket bucket = new TokenBucket(10, 3, 0);
        assertEquals(3, bucket.available(0));

        bucket.take(3, 0);

        assertEquals(0, bucket.available(SECOND_NS / 11));
        assertEquals(1, bucket.available(SECOND_NS / 10));
        assertFalse(bucket.isFull(SECOND_NS / 10));
        assertEquals(3, bucket.available(100 * SECOND_NS));
        assertTrue(bucket.isFull(100 * SECOND_NS));
    }

    @Test
    void shouldRefundNoMoreThanItsCapacity() {
        TokenBucket bucket = new TokenBucket(10, 3, 0);
        bucket.take(3, 0);

        bucket.refund(2, 0);
        assertEquals(2, bucket.available(0));

        bucket.refund(2, 0);
        assertEquals(3, bucket.available(0));
    }

    @Test
    void shouldRepayADebtFirst() {
        TokenBucket bucket = new TokenBucket(10, 10, 0);

        bucket.take(30, 0);

        assertEquals(-20, bucket.available(0));
        assertEquals(2 * SECOND_NS, bucket.waitNs(0, 0));
        assertEquals(0, bucket.waitNs(0, 2 * SECOND_NS));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.001, 0.3, 7, 333, 1_000_000})
    void shouldHaveATokenWhenTheAnnouncedWaitIsOver(double rate) {
        TokenBucket bucket = new TokenBucket(rate, 1, 0);
        long nowNs = 0;

        for (int i = 0; i < 1_000; i++) {
            bucket.take(1, nowNs);
            nowNs += bucket.waitNs(1, nowNs);
            assertEquals(1, bucket.available(nowNs));
        }

        assertEquals(1_000 / rate * SECOND_NS, nowNs, 2_000);
    }

    @Test
    void shouldApplyANewRateOnlyFromItsTime() {
        TokenBucket bucket = new TokenBucket(1, 100, 0);
        bucket.take(100, 0);

        bucket.setRate(50, 100, 2 * SECOND_NS);
        assertEquals(52, bucket.available(3 * SECOND_NS));

        bucket.setRate(50, 5, 3 * SECOND_NS);
        assertEquals(5, bucket.available(3 * SECOND_NS));
    }

    @Test
    void shouldSurviveAnOverflowOfTheClock() {
        TokenBucket bucket = new TokenBucket(1, 5, Long.MAX_VALUE);
        bucket.take(5, Long.MAX_VALUE);

        assertEquals(1, bucket.available(Long.MIN_VALUE + SECOND_NS));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, -1, Double.NaN})
    void shouldRejectARateThatIsNotPositive(double rate) {
        assertThrows(IllegalArgumentException.class, () -> new TokenBucket(rate, 1, 0));
    }
}
