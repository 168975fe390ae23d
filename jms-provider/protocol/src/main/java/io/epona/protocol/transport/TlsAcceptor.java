package io.epona.protocol.transport;

import io.epona.protocol.loop.SharedDaemonThreadFactory;
import io.epona.shaded.io.netty.channel.Channel;
import java.util.concurrent.LinkedBlockingDeque;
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

    /** Last in, first out: under overload the oldest handshakes are about to time out, and work on them is wasted. */
    private static final class TaskStack extends LinkedBlockingDeque<Runnable> {
        private static final long serialVersionUID = 1;

        @Override
        public boolean offer(Runnable task) {
            return offerFirst(task);
        }
    }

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
                new TaskStack(),
                task -> SharedDaemonThreadFactory.newThread(task, threadName));
        threads.allowCoreThreadTimeOut(true);
    }

    /** The context from which each socket gets its engine. */
    public SSLContext context() {
        return context;
    }

    /** Runs a task on one of the threads, unless the acceptor or the socket is closed by then. */
    public void execute(Channel socket, Runnable task) {
        try {
            threads.execute(() -> {
                if (socket.isOpen()) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException e) {
            // The port is being closed, and all of its connections with it.
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
