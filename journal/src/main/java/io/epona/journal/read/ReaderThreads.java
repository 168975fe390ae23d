package io.epona.journal.read;

import io.epona.journal.disk.BackgroundIoLimiter;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that wait for the disk in place of the journal's owner. They exist only while there are reads. Awaited
 * reads and reads ahead take turns, so that neither kind starves the other.
 */
public final class ReaderThreads implements ReadExecutor {
    /** Enough for 8,000 reads per second from a volume whose latency is 1 ms. */
    private static final int THREAD_COUNT = 8;

    private static final long IDLE_S = 10;
    private static final long CLOSE_TIMEOUT_S = 5;

    private final Queue<DiskRead> awaited = new ArrayDeque<>();
    private final Queue<DiskRead> ahead = new ArrayDeque<>();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREAD_COUNT,
            THREAD_COUNT,
            IDLE_S,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            ReaderThreads::newThread,
            new ThreadPoolExecutor.DiscardPolicy());

    private final BackgroundIoLimiter limiter;
    private boolean wasLastAwaited;

    public ReaderThreads(BackgroundIoLimiter limiter) {
        this.limiter = limiter;
        threads.allowCoreThreadTimeOut(true);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "epona-journal-reader");
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void submit(DiskRead read, boolean isAwaited) {
        synchronized (this) {
            (isAwaited ? awaited : ahead).add(read);
        }
        threads.execute(this::runNext);
    }

    private void runNext() {
        DiskRead read = poll();
        if (read != null && read.claim()) {
            limiter.run(read.length(), read::run);
        }
    }

    private synchronized DiskRead poll() {
        wasLastAwaited = !awaited.isEmpty() && (!wasLastAwaited || ahead.isEmpty());
        return (wasLastAwaited ? awaited : ahead).poll();
    }

    /** A read that hangs is left behind, since it changes no file. An interrupt would close the file that it reads. */
    @Override
    public void close() {
        synchronized (this) {
            awaited.clear();
            ahead.clear();
        }
        threads.shutdown();
        try {
            threads.awaitTermination(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
