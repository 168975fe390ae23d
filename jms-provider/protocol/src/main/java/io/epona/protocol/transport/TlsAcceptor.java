package io.epona.protocol.transport;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/**
 * The TLS context of a listening port, with the threads that run its handshake tasks and file reads. Idle threads exit.
 */
public final class TlsAcceptor implements AutoCloseable {
    private static final long IDLE_S = 10;

    private final SSLContext context;
    private final ThreadPoolExecutor threads;

    /** @param threadName of its daemon threads */
    public TlsAcceptor(SSLContext context, String threadName) {
        this.context = context;
        int count = Runtime.getRuntime().availableProcessors();
        // The broker limits pending handshakes, which bounds this queue.
        threads = new ThreadPoolExecutor(
                count,
                count,
                IDLE_S,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> SharedDaemonThreadFactory.newThread(task, threadName));
        threads.allowCoreThreadTimeOut(true);
    }

    SSLContext context() {
        return context;
    }

    /** Runs a task on one of the threads, unless the acceptor is closed. */
    void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            // The port is being closed, and all of its connections with it.
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
