package io.epona.demo;

import io.epona.protocol.WaitTimeouts;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Polls conditions that are not signalled. */
public final class ConditionPoller {
    private static final long PARK_NS = 2_000_000;

    private ConditionPoller() {}

    /** Waits for a condition that is expected to hold in time; a timeout is logged under the given name. */
    public static void expect(String what, BooleanSupplier condition, long timeoutMs) throws InterruptedException {
        if (!await(condition, timeoutMs)) {
            WaitTimeouts.warn(what, timeoutMs);
        }
    }

    /**
     * Waits until the condition holds or the time has passed.
     *
     * @return whether the condition holds
     */
    public static boolean await(BooleanSupplier condition, long timeoutMs) throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeoutMs * 1_000_000;
        while (!condition.getAsBoolean()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            long remainingNs = deadlineNs - System.nanoTime();
            if (remainingNs <= 0) {
                return false;
            }
            LockSupport.parkNanos(Math.min(remainingNs, PARK_NS));
        }
        return true;
    }
}
