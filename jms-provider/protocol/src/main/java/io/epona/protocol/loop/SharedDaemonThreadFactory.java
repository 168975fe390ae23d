package io.epona.protocol.loop;

import io.epona.protocol.WaitTimeouts;
import java.security.AccessController;
import java.security.PrivilegedAction;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Creates daemon threads that all applications in a process share. An ordinary thread inherits three things from its
 * creator that would pin the application's class loader: the context class loader, inheritable thread-locals, and the
 * access control context. These threads inherit none. Thread-safe.
 */
public final class SharedDaemonThreadFactory {
    private static final long MAKE_TIMEOUT_MS = 60_000;

    private SharedDaemonThreadFactory() {}

    /** Creates a thread without starting it. */
    public static Thread newThread(Runnable task, String name) {
        Thread thread = privileged(() -> new Thread(null, task, name, 0, false));
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        return thread;
    }

    /** Calls a factory from a thread without thread-locals, because its constructor would inherit them. */
    static Thread newThread(Runnable task, ThreadFactory factory) {
        Thread[] made = new Thread[1];
        Thread maker = newThread(() -> made[0] = factory.newThread(task), "epona-thread-maker");
        maker.start();
        join(List.of(maker), MAKE_TIMEOUT_MS);
        return made[0];
    }

    /**
     * Blocks until the threads, other than the caller, have ended. An interrupt does not end the wait. Each thread that
     * is still alive after the timeout is logged.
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

    /** Hides the callers, so that the thread inherits only this class's access control context. */
    @SuppressWarnings("removal")
    private static Thread privileged(PrivilegedAction<Thread> action) {
        return AccessController.doPrivileged(action);
    }
}
