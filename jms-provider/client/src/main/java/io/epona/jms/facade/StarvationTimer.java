package io.epona.jms.facade;

import io.epona.jms.session.SessionDemand;
import io.epona.jms.session.SessionLock;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Measures the time from a session's first to its latest vain request for a message. Guarded by the session lock. */
final class StarvationTimer implements SessionDemand {
    /** An application that has not polled for so long is taken to work on what it has. */
    private static final long MAX_POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final SessionLock lock;
    private final BooleanSupplier isWaiting;
    private final Runnable onRecalled;
    private boolean isStarved;
    private long sinceNs;
    private long latestNs;

    /** @param isWaiting whether a receive is blocked, or the listeners are idle */
    StarvationTimer(SessionLock lock, BooleanSupplier isWaiting, Runnable onRecalled) {
        this.lock = lock;
        this.isWaiting = isWaiting;
        this.onRecalled = onRecalled;
    }

    void onMessage() {
        isStarved = false;
    }

    void onNoMessage() {
        latestNs = lock.nowNs();
        sinceNs = isStarved ? sinceNs : latestNs;
        isStarved = true;
    }

    @Override
    public long starvedMs() {
        if (isWaiting.getAsBoolean()) {
            onNoMessage();
        }
        boolean isAsking = isStarved && lock.nowNs() - latestNs <= MAX_POLL_INTERVAL_NS;
        return isAsking ? TimeUnit.NANOSECONDS.toMillis(latestNs - sinceNs) : 0;
    }

    @Override
    public void onRecalled() {
        onRecalled.run();
    }
}
