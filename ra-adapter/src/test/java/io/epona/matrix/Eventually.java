package io.epona.matrix;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Polls the state of other processes. */
public final class Eventually {
    /** The deadline of every wait. It covers a server's start, or several of its recovery passes, on a busy machine. */
    public static final long TIMEOUT_MS = 300_000;

    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private Eventually() {}

    /** Returns the first value that meets the condition, or fails with the last one. Polls less often over time. */
    public static <T> T await(String what, Callable<T> probe, Predicate<T> condition) throws Exception {
        long startNs = System.nanoTime();
        while (true) {
            T value = probe.call();
            long waitedNs = System.nanoTime() - startNs;
            if (condition.test(value)) {
                return value;
            } else if (waitedNs > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS) || Thread.interrupted()) {
                throw new AssertionError("timed out: waitingFor=\"" + what + "\" last=" + value);
            }
            LockSupport.parkNanos(MIN_PAUSE_NS + waitedNs / 10);
        }
    }
}
