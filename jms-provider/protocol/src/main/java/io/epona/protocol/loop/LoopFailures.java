package io.epona.protocol.loop;

import io.epona.logging.AsyncLogger;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Takes what escapes the client's own code, for one event loop. Recording a failure allocates nothing, since the heap
 * may be exhausted. The loop reports it as soon as there is memory for that. Thread-safe.
 */
public final class LoopFailures {
    private static final AsyncLogger LOG = AsyncLogger.of(LoopFailures.class);
    private static final int HEADROOM = 256 * 1024;

    private final Consumer<Throwable> wakeUp;
    private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();
    private volatile Throwable cause;
    private volatile boolean isReportDue;
    /** Volatile, so that the JIT compiler keeps the allocation. */
    private volatile byte[] headroom;

    /** @param wakeUp wakes the loop after each failure, without allocating */
    public LoopFailures(Consumer<Throwable> wakeUp) {
        this.wakeUp = wakeUp;
    }

    /** Creates the scope of a new connection. */
    public FailureScope newScope() {
        return new FailureScope(this);
    }

    /**
     * Fails all scopes, because state that they share may be damaged. The loop only serves to close them from now on.
     */
    public void failAll(Throwable escaped) {
        if (cause == null) {
            cause = escaped;
        }
        requestReport(escaped);
    }

    /** Why the whole loop has failed; usually null. */
    public Throwable cause() {
        return cause;
    }

    /** Runs a task whose exception would otherwise only be logged, or kept in a future that nobody reads. */
    public void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            failAll(e);
        }
    }

    /** Adds a task that the loop runs after a failure of any scope, and again if the task runs out of memory. */
    public void watch(Runnable watcher) {
        watchers.add(watcher);
        if (cause != null) {
            requestReport(cause);
        }
    }

    /** Undoes {@link #watch}. */
    public void unwatch(Runnable watcher) {
        watchers.remove(watcher);
    }

    void requestReport(Throwable escaped) {
        isReportDue = true;
        wakeUp.accept(escaped);
    }

    boolean isReportDue() {
        return isReportDue;
    }

    /** Runs the watchers, and returns false if that must be repeated for lack of memory or threads. Event loop. */
    boolean report() {
        isReportDue = false;
        boolean isComplete = true;
        try {
            // The watchers initialize classes, and a class whose initializer runs out of memory is unusable for good.
            headroom = new byte[HEADROOM];
            headroom = null;
            for (Runnable watcher : watchers) {
                isComplete &= tryRun(watcher);
            }
        } catch (OutOfMemoryError e) {
            isComplete = false;
        }
        if (!isComplete) {
            isReportDue = true;
        }
        return isComplete;
    }

    private static boolean tryRun(Runnable watcher) {
        try {
            watcher.run();
        } catch (Throwable e) {
            // The JDK wraps a shortage that it meets while it links a lambda.
            if (e instanceof OutOfMemoryError || e.getCause() instanceof OutOfMemoryError) {
                return false;
            }
            LOG.error("failed connection could not be ended cleanly", e);
        }
        return true;
    }
}
