package io.epona.broker.site.link;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoundBudgetTest {
    private static final int CHUNK = 128 * 1024;

    /** Socket buffers take each round at once, and the next request comes when the link has carried it. */
    @ParameterizedTest
    @ValueSource(longs = {64_000, 1_000_000, 20_000_000, 100_000_000})
    void shouldFillTheLinkAndStillHearARequestWithinThreeSeconds(long bytesPerSecond) {
        RoundBudget budget = new RoundBudget();
        long roundTripNs = TimeUnit.MILLISECONDS.toNanos(50);
        long nowNs = 0;
        long transferNs = 0;
        for (int round = 0; round < 10; round++) {
            budget.onRequest(nowNs);
            long length = CHUNK;
            while (budget.spend(CHUNK, nowNs)) {
                length += CHUNK;
            }
            transferNs = TimeUnit.SECONDS.toNanos(length) / bytesPerSecond;
            assertTrue(
                    length <= 32 << 20 && transferNs + roundTripNs < TimeUnit.SECONDS.toNanos(3), "length=" + length);
            nowNs += transferNs + roundTripNs;
        }
        assertTrue(transferNs > 5 * roundTripNs, "transferNs=" + transferNs);
    }
}
