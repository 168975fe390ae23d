package io.epona.broker.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.BrokerEventLoop;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IngestRateLimitTest implements BrokerEventLoop, CreditedProducer {
    private final IngestRateLimit limit = new IngestRateLimit(this);

    private long nowMs;
    private long dueMs;
    private Runnable timer;
    private int grantCount;

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            limit.onMessage();
        }
    }

    @Test
    void shouldAllowAMillionPerSecondAndABurst() {
        nowMs = 1_000;
        send(1_100_000);
        assertFalse(limit.mustWait(this));

        send(1);
        assertTrue(limit.mustWait(this));
    }

    @Test
    void shouldKeepAFasterProducerAtTheRate() {
        for (int round = 0; round < 1_000; round++) {
            send(10_000);
            if (limit.mustWait(this)) {
                nowMs = dueMs;
                timer.run();
            }
        }

        assertEquals(9_900, nowMs, 2);
        assertEquals(990, grantCount);
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        dueMs = nowMs + delayMs;
        timer = task;
        return () -> timer = null;
    }

    @Override
    public void requestCycle() {
        // There is no core.
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @Override
    public void limit(long bytes, long nowNs) {
        throw new AssertionError("window is limited");
    }

    @Override
    public void grantCredit() {
        throw new AssertionError("all credit is granted at once");
    }

    @Override
    public void grantIncrement() {
        grantCount++;
    }
}
