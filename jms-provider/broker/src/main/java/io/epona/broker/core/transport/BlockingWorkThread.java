package io.epona.broker.core.transport;

import io.epona.protocol.WaitTimeouts;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The thread for work that would block the event loop. It exists only while there is work; callers bound its queue. */
final class BlockingWorkThread {
    private static final long IDLE_S = 5;
    private static final long CLOSE_TIMEOUT_S = 5;

    private final ThreadPoolExecutor executor = new ThreadPoolExecutor(
            0,
            1,
            IDLE_S,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            BlockingWorkThread::newThread,
            new ThreadPoolExecutor.DiscardPolicy());

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "epona-blocking-work");
        thread.setDaemon(true);
        return thread;
    }

    /** Does nothing after {@link #close}. */
    void execute(Runnable task) {
        executor.execute(task);
    }

    /** Interrupts the current task, discards the others, and waits for the thread to exit. */
    void close() {
        executor.shutdownNow();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                WaitTimeouts.warn("blockingWorkThreadExit", TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT_S));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
