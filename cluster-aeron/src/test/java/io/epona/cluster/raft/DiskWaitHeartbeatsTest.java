package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskWaitHeartbeatsTest {
    private long nowNs;
    private int heartbeatCount;

    @ParameterizedTest
    @CsvSource({"19,0", "20,1", "2000,1", "2001,0"})
    void shouldSendAHeartbeatOnlyDuringAWaitThatIsLongButWithinTheLimit(int waitMs, int expected) {
        DiskWaitHeartbeats heartbeats = new DiskWaitHeartbeats(() -> nowNs, 1_000);
        heartbeats.setHeartbeat(() -> heartbeatCount++);

        heartbeats.execute(() -> {
            nowNs += TimeUnit.MILLISECONDS.toNanos(waitMs);
            heartbeats.tick();
        });
        heartbeats.tick();

        assertEquals(expected, heartbeatCount);
    }
}
