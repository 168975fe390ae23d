package io.epona.protocol.transport;

import io.epona.protocol.WaitTimeouts;
import java.security.AccessController;
import java.security.PrivilegedAction;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Makes daemon threads that the whole process shares, whichever application needs one first. A thread commonly takes over
 * three things from who makes it, and each keeps the application's class loader for as long as the thread lives: the context
 * class loader, inheritable thread-locals, and the permissions of all callers. These take none. Thread-safe.
 */
public final class BareThreads {
    private static final long MAKE_TIMEOUT_MS = 60_000;

    private BareThreads() {}

    /** Makes a thread that has not been started. */
    public static Thread newThread(Runnable task, String name) {
        Thread thread = privileged(() -> new Thread(null, task, name, 0, false));
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        return thread;
    }

    /** Has another kind of thread made, whose constructor would take over thread-locals: by a thread that has none. */
    static Thread newThread(Runnable task, ThreadFactory factory) {
        Thread[] made = new Thread[1];
        Thread maker = newThread(() -> made[0] = factory.newThread(task), "epona-thread-maker");
        maker.start();
        join(List.of(maker), MAKE_TIMEOUT_MS);
        return made[0];
    }

    /**
     * Blocks until the threads, other than the caller, have ended. An interrupt does not end the wait. Each thread that is
     * still alive after the timeout is logged.
     */
    public static void join(Collection<Thread> threads, long timeoutMs) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        boolean isInterrupted = false;
        for (Thread thread : threads) {
            long remainingNs = endNs - System.nanoTime();
            while (thread != Thread.currentThread() && thread.isAlive() && remainingNs > 0) {
                try {
                    TimeUnit.NANOSECONDS.timedJoin(thread, remainingNs);
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
                remainingNs = endNs - System.nanoTime();
            }
            if (thread != Thread.currentThread() && thread.isAlive()) {
                WaitTimeouts.warn("threadExit thread=" + thread.getName(), timeoutMs);
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Hides the callers, without whom there is nothing to take over but what this class may do itself. */
    @SuppressWarnings("removal")
    private static Thread privileged(PrivilegedAction<Thread> action) {
        return AccessController.doPrivileged(action);
    }
}
