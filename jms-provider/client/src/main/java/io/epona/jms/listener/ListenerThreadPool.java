package io.epona.jms.listener;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.Locks;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The thread pool that runs listeners for all sessions of a process. A worker that starts a task while others are
 * queued wakes another worker, so a blocking listener delays nobody. Short tasks finish before that worker arrives, so
 * many sessions need few threads and few wake-ups. All threads are replaced whenever a connection closes, because the
 * thread-locals that listeners leave behind must not outlive their application. Thread-safe.
 */
public final class ListenerThreadPool {
    private static final long IDLE_LIMIT_NS = TimeUnit.SECONDS.toNanos(5);
    /** Listeners have normally returned when their connection closes, unless the close stopped waiting for them. */
    private static final long END_LIMIT_MS = 2_000;

    private final ClientPlatform platform;
    private final ThreadFactory factory;
    private final ReentrantLock lock = new ReentrantLock();
    /** Linked, because an {@code ArrayDeque} loses its elements if it runs out of memory while it grows. */
    private final Deque<Runnable> tasks = new LinkedList<>();
    /** A stack: the most recently idle worker is woken first, since its data is still in the CPU cache. */
    private final Deque<Worker> idle = new LinkedList<>();
    /**
     * Whether a worker was woken and is not running yet. True whenever tasks are queued, unless the system is out of
     * threads.
     */
    private boolean isWorkerWaking;

    private final Set<Thread> threads = new HashSet<>();
    /** The wait-for graph: each thread that closes or sends, and the listener thread that it waits for. */
    private final Map<Thread, Thread> waits = new ConcurrentHashMap<>();
    /** How many connections are open. */
    private int userCount;
    /** Threads of an earlier generation end as soon as they have nothing to do. */
    private int generation;

    private long startedCount;

    /** Creates a pool whose threads inherit nothing from application threads. */
    public ListenerThreadPool(ClientPlatform platform) {
        this(platform, task -> platform.newSharedThread(task, ""));
    }

    /** @param factory creates unstarted threads */
    ListenerThreadPool(ClientPlatform platform, ThreadFactory factory) {
        this.platform = platform;
        this.factory = factory;
    }

    /**
     * Records that the calling thread waits for a listener until {@link #endWait}.
     *
     * @return whether that is a deadlock: the listener waits for the caller, directly or indirectly
     */
    public boolean wouldDeadlock(Thread listener) {
        Thread own = Thread.currentThread();
        waits.put(own, listener);
        Thread next = listener;
        for (int left = waits.size(); next != null && next != own && left > 0; left--) {
            next = waits.get(next);
        }
        return next == own;
    }

    public void endWait() {
        waits.remove(Thread.currentThread());
    }

    /** A connection has been opened. */
    public void enter() {
        Locks.acquire(lock);
        try {
            userCount++;
        } finally {
            lock.unlock();
        }
    }

    /** A connection has been closed. The last one blocks until the threads are gone, for two seconds at most. */
    public void leave() {
        platform.join(retire(), END_LIMIT_MS);
    }

    /** Retires the current generation, and returns the threads to join if this was the last connection. */
    private List<Thread> retire() {
        Locks.acquire(lock);
        try {
            generation++;
            idle.forEach(worker -> worker.called.signal());
            return --userCount == 0 ? List.copyOf(threads) : List.of();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs the task soon, even if other tasks block. The task must not throw. While the system cannot create threads,
     * the existing ones run all tasks in turn.
     *
     * @throws OutOfMemoryError if there is no thread and none can be created; the task will not run
     */
    void execute(Runnable task) {
        Locks.acquire(lock);
        try {
            wakeWorker();
            tasks.add(task);
        } finally {
            lock.unlock();
        }
    }

    private void wakeWorker() {
        if (isWorkerWaking) {
            return;
        }
        Worker worker = idle.poll();
        if (worker == null) {
            isWorkerWaking = startThread();
        } else {
            worker.isCalled = true;
            worker.called.signal();
            isWorkerWaking = true;
        }
    }

    private boolean startThread() {
        Thread thread = null;
        try {
            thread = factory.newThread(new Worker());
            thread.setName("epona-listener-" + ++startedCount);
            thread.setDaemon(true);
            thread.setContextClassLoader(null);
            threads.add(thread);
            thread.start();
            return true;
        } catch (OutOfMemoryError e) {
            threads.remove(thread);
            if (threads.isEmpty()) {
                throw e;
            }
            return false;
        }
    }

    private final class Worker implements Runnable {
        private final Condition called = platform.newCondition(lock);
        /** Starting a thread counts as waking it. */
        private boolean isCalled = true;

        private final int ownGeneration = generation;

        @Override
        public void run() {
            Locks.acquire(lock);
            try {
                while (isCalled) {
                    isCalled = false;
                    isWorkerWaking = false;
                    runTasks();
                    awaitCall();
                }
            } catch (OutOfMemoryError e) {
                // There is no heap to wait with. The worker exits, and nobody must count on waking it.
                idle.remove(this);
            } finally {
                threads.remove(Thread.currentThread());
                lock.unlock();
            }
        }

        private void runTasks() {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                if (!tasks.isEmpty()) {
                    wakeWorker();
                }
                lock.unlock();
                try {
                    task.run();
                } finally {
                    Locks.acquire(lock);
                }
            }
        }

        private void awaitCall() {
            idle.push(this);
            long remainingNs = IDLE_LIMIT_NS;
            while (!isCalled && ownGeneration == generation && remainingNs > 0) {
                try {
                    remainingNs = called.awaitNanos(remainingNs);
                } catch (InterruptedException e) {
                    // The application interrupted a pool thread. Ignore it; the thread exits after its idle timeout.
                    remainingNs = IDLE_LIMIT_NS;
                }
            }
            if (!isCalled) {
                idle.remove(this);
            }
        }
    }
}
