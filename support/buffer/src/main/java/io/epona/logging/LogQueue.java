package io.epona.logging;

import java.security.AccessController;
import java.security.PrivilegedAction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Hands lines to the log thread, which runs the appenders. The thread and its shutdown hook exist only while there are
 * lines, so neither pins the class loader of an undeployed application. Thread-safe.
 */
final class LogQueue {
    /** Saves the cost of a thread for each of many lines. */
    private static final long IDLE_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final LogBacklog backlog;
    private final long flushTimeoutNs;

    /** Null while there is no log thread. */
    private Thread thread;

    /** Null also if the JVM was already exiting when the thread started. */
    private Thread shutdownHook;

    /** The line that the appenders have; null for none. */
    private LogLine current;

    private long currentSinceNs;
    private long writtenCount;
    private int flushingCount;

    /** @param limit see {@link LogBacklog} */
    LogQueue(long limit, long flushTimeoutMs) {
        this.backlog = new LogBacklog(limit);
        this.flushTimeoutNs = TimeUnit.MILLISECONDS.toNanos(flushTimeoutMs);
    }

    /** Never waits for an appender. */
    synchronized void add(LogLine line, boolean isEssential) {
        backlog.add(line, isEssential);
        startThread();
        notifyAll();
    }

    private void startThread() {
        if (thread != null || backlog.count() == 0) {
            return;
        }
        Thread started = newThread(this::run, "epona-log");
        try {
            started.start();
        } catch (OutOfMemoryError e) {
            // The system is out of threads. The next line or flush tries again.
            return;
        }
        thread = started;
        shutdownHook = newThread(this::flushAtExit, "epona-log-flush");
        try {
            Runtime.getRuntime().addShutdownHook(shutdownHook);
        } catch (IllegalStateException | SecurityException e) {
            shutdownHook = null;
        }
    }

    /** The thread inherits no thread-locals and no access control context from the application that happens to log. */
    @SuppressWarnings("removal")
    private static Thread newThread(Runnable task, String name) {
        PrivilegedAction<Thread> create = () -> new Thread(null, task, name, 0, false);
        Thread created = AccessController.doPrivileged(create);
        created.setDaemon(true);
        created.setContextClassLoader(LogQueue.class.getClassLoader());
        return created;
    }

    private void run() {
        try {
            writeAll();
        } catch (OutOfMemoryError e) {
            onThreadFailed();
        }
    }

    /** The next line or flush starts another thread. */
    private synchronized void onThreadFailed() {
        if (thread == Thread.currentThread()) {
            thread = null;
            removeShutdownHook();
            notifyAll();
        }
    }

    private void writeAll() {
        for (LogLine line = next(); line != null; line = next()) {
            try {
                line.write();
            } catch (Throwable e) {
                // A failing appender must not end the thread.
                line.writeToStandardError();
            }
        }
    }

    /** Returns null when the thread is to exit. */
    private synchronized LogLine next() {
        writtenCount += current == null ? 0 : 1;
        current = null;
        notifyAll();
        long endNs = System.nanoTime() + IDLE_LIMIT_NS;
        while (backlog.count() == 0 && flushingCount == 0 && endNs - System.nanoTime() > 0) {
            // An interrupt that an appender has left is cleared, so that the next one does not see it.
            awaitChange(endNs);
        }
        current = backlog.poll();
        currentSinceNs = System.nanoTime();
        if (current == null) {
            thread = null;
            removeShutdownHook();
            notifyAll();
        }
        return current;
    }

    private void removeShutdownHook() {
        try {
            if (shutdownHook != null) {
                Runtime.getRuntime().removeShutdownHook(shutdownHook);
            }
        } catch (IllegalStateException e) {
            // The JVM is exiting, and the hook will find nothing to write.
        }
        shutdownHook = null;
    }

    /** Returns whether the wait was interrupted. */
    private boolean awaitChange(long endNs) {
        try {
            TimeUnit.NANOSECONDS.timedWait(this, endNs - System.nanoTime());
            return false;
        } catch (InterruptedException e) {
            return true;
        }
    }

    /** See {@link AsyncLogger#flush}. Returns at once in an appender. */
    void flush() {
        Thread exiting = awaitWritten();
        try {
            if (exiting != null) {
                TimeUnit.NANOSECONDS.timedJoin(exiting, flushTimeoutNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the log thread if it is exiting, else null. */
    private synchronized Thread awaitWritten() {
        startThread();
        Thread writer = thread;
        if (writer == null || writer == Thread.currentThread()) {
            return null;
        }
        // Counting from the start of the current line, a blocked appender delays the first of many closes only.
        long endNs = (current == null ? System.nanoTime() : currentSinceNs) + flushTimeoutNs;
        long target = writtenCount + backlog.count() + (current == null ? 0 : 1);
        boolean wasInterrupted = false;
        flushingCount++;
        notifyAll();
        while (thread == writer && (writtenCount < target || current == null) && endNs - System.nanoTime() > 0) {
            wasInterrupted |= awaitChange(endNs);
        }
        flushingCount--;
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        return thread == writer ? null : writer;
    }

    private void flushAtExit() {
        flush();
        takeUnwritten().forEach(LogLine::writeToStandardError);
    }

    private synchronized List<LogLine> takeUnwritten() {
        List<LogLine> lines = new ArrayList<>();
        for (LogLine line = current == null ? backlog.poll() : current; line != null; line = backlog.poll()) {
            lines.add(line);
        }
        return lines;
    }
}
