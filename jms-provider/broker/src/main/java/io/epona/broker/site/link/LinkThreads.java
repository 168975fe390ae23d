package io.epona.broker.site.link;

import io.epona.protocol.loop.SharedDaemonThreadFactory;
import io.epona.protocol.transport.HostAddressCache;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Owns the threads and sockets of a link. A blocking socket has no timeout for writes, nor for a whole handshake, so a
 * watchdog closes those that are past their deadline. Thread-safe.
 */
final class LinkThreads implements AutoCloseable {
    private static final long WATCHDOG_MS = 250;
    private static final long JOIN_MS = 5_000;

    private final Set<Thread> threads = new HashSet<>();
    private final Set<LinkSocket> sockets = new HashSet<>();
    private final HostAddressCache names = new HostAddressCache();
    private boolean isClosed;

    LinkThreads() {
        start("watchdog", () -> {
            while (pause(WATCHDOG_MS)) {
                closeOverdue();
            }
        });
    }

    /** Runs a task on a new thread, which {@link #close} interrupts. Does nothing after that. */
    synchronized void start(String name, Runnable task) {
        if (!isClosed) {
            Thread thread = new Thread(task, "epona-site-" + name);
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
    }

    /** @param loginMs the time until {@link LinkSocket#onLoggedIn} must be called */
    synchronized LinkSocket watch(Socket socket, long loginMs) {
        LinkSocket watched = new LinkSocket(socket, names, loginMs);
        sockets.add(watched);
        if (isClosed) {
            watched.close();
        }
        return watched;
    }

    private synchronized void closeOverdue() {
        sockets.forEach(LinkSocket::closeIfOverdue);
        sockets.removeIf(LinkSocket::isClosed);
        threads.removeIf(thread -> !thread.isAlive());
    }

    /** Sleeps for a time. Returns false, at once, if the thread is interrupted. */
    static boolean pause(long durationMs) {
        Deadline end = Deadline.in(durationMs);
        while (!end.hasPassed() && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(end.remainingNs());
        }
        return !Thread.currentThread().isInterrupted();
    }

    @Override
    public void close() {
        List<Thread> running;
        synchronized (this) {
            isClosed = true;
            running = List.copyOf(threads);
            running.forEach(Thread::interrupt);
            sockets.forEach(LinkSocket::close);
        }
        SharedDaemonThreadFactory.join(running, JOIN_MS);
    }
}
