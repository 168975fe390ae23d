package io.epona.broker.admin.handover;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalTest {
    @ParameterizedTest
    @CsvSource({"1000, false, 1", "0, true, 1", "1000, true, 31"})
    void shouldPauseLongerForALargeTransferOnAFullDisk(int messageCount, boolean isDiskFull, long seconds) {
        long startNs = Long.MAX_VALUE - 1;
        long endNs = startNs + TimeUnit.SECONDS.toNanos(seconds);

        Refusal refusal = Refusal.of("reason", messageCount, isDiskFull, startNs);

        assertTrue(refusal.isRecent(startNs));
        assertTrue(refusal.isRecent(endNs - 1));
        assertFalse(refusal.isRecent(endNs));
    }
}
