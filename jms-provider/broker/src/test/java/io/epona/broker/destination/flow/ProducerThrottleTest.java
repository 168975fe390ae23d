package io.epona.broker.destination.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.users.Users;
import io.epona.journal.DurabilityListener;
import io.epona.journal.VolatileJournal;
import io.epona.protocol.Durability;
import java.util.Timer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProducerThrottleTest implements BrokerEventLoop, DurabilityListener, ProducerThrottle.Waiter {
    private static final CoreSettings SETTINGS = new CoreSettings(
            Limits.defaults(),
            CoreSettings.DEFAULT_GRACE_MS,
            false,
            Durability.MEMORY,
            DestinationSettings.DEFAULT,
            Users.none(),
            CoreSettings.XaSettings.DEFAULT);

    private long nowMs;
    private long dueMs;
    private Runnable timer;
    private int grantCount;
    private boolean areNumbersFine;
    private final ProducerThrottle throttle = new ProducerThrottle(
            this,
            new VolatileJournal(this),
            new DiskReserve(),
            new InMemoryMessageStore(1, new ExternalBodyStore(new JournalEffectWriter(Durability.OS), () -> 0)),
            SETTINGS,
            () -> nowMs,
            () -> areNumbersFine);

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            throttle.onMessage();
        }
    }

    @Test
    void shouldAllowAMillionPerSecondAndABurst() {
        nowMs = 1_000;
        send(1_100_000);
        assertFalse(throttle.mustWait(this));

        send(1);
        assertTrue(throttle.mustWait(this));
    }

    @Test
    void shouldAllowAnyRateWithFineNumbers() {
        send(10_000_000);
        assertTrue(throttle.mustWait(this));

        areNumbersFine = true;

        assertFalse(throttle.mustWait(this));
    }

    @Test
    void shouldKeepAFasterProducerAtTheRate() {
        for (int round = 0; round < 1_000; round++) {
            send(10_000);
            if (throttle.mustWait(this)) {
                nowMs = dueMs;
                timer.run();
                throttle.reopen();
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
    public void onDurable(long position) {
        // Nothing is appended.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }

    @Override
    public void grantCredit() {
        grantCount++;
    }
}
