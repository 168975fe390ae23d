package io.epona.broker.destination.flow;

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
    private boolean areNumbersFine;
    private final ProducerThrottle throttle = new ProducerThrottle(
            this,
            new VolatileJournal(this),
            new DiskReserve(),
            new InMemoryMessageStore(1, new ExternalBodyStore(new JournalEffectWriter(Durability.OS), () -> 0)),
            SETTINGS,
            () -> nowMs,
            () -> areNumbersFine = true);

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            throttle.onMessage();
        }
    }

    @Test
    void shouldRefineTheNumbersAboveAMillionPerSecondAndABurst() {
        nowMs = 1_000;
        send(1_100_000);
        assertFalse(throttle.mustWait(this));

        assertFalse(areNumbersFine);
        send(1);
        assertFalse(throttle.mustWait(this));
        assertTrue(areNumbersFine);
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        throw new AssertionError("the throttle needs no timer");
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
        throw new AssertionError("no producer has waited");
    }
}
