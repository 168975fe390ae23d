package io.epona.jms.listener;

import io.epona.protocol.transport.BareThreads;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The threads that call listeners, for all sessions of a process. Whoever begins with a task while others wait has another
 * thread come, so a listener that blocks holds up nobody; but short tasks are over before that one is there, and many
 * sessions get by with few threads, and few wake-ups. With each connection that closes all threads are replaced: listeners
 * leave things in their thread-locals, and those are not to outlive the application. Thread-safe.
 */
public final class ListenerThreads {
    private static final long IDLE_LIMIT_NS = TimeUnit.SECONDS.toNanos(5);
    /** Listeners have returned when their connection closes, unless it gave up waiting for them. */
    private static final long END_LIMIT_MS = 2_000;

    private final ThreadFactory factory;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    /** The one that became idle last is called first: what it needs is still in the processor's caches. */
    private final ArrayDeque<Worker> idle = new ArrayDeque<>();
    /** Whether a thread was called and has not come yet. It holds whenever there are tasks, if the system has threads. */
    private boolean isComing;

    private final Set<Thread> threads = new HashSet<>();
    /** Whoever closes something, and the listener that it waits for. */
    private final Map<Thread, Thread> waits = new ConcurrentHashMap<>();
    /** How many connections are open. */
    private int userCount;
    /** Threads of an earlier generation end as soon as they have nothing to do. */
    private int generation;

    private long startedCount;

    /** With threads that inherit nothing from the application's. */
    public ListenerThreads() {
        this(task -> BareThreads.newThread(task, ""));
    }

    /** @param factory of threads that have not been started */
    ListenerThreads(ThreadFactory factory) {
        this.factory = factory;
    }

    /**
     * The calling thread waits for a listener until {@link #endWait}.
     *
     * @return whether that waits for the caller in turn, perhaps by way of others
     */
    public boolean isCircle(Thread listener) {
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
        lock.lock();
        try {
            userCount++;
        } finally {
            lock.unlock();
        }
    }

    /** A connection has been closed. The last one blocks until the threads are gone, for two seconds at most. */
    public void leave() {
        BareThreads.join(retire(), END_LIMIT_MS);
    }

    /** Returns the threads that have to end now. */
    private List<Thread> retire() {
        lock.lock();
        try {
            generation++;
            idle.forEach(worker -> worker.called.signal());
            return --userCount == 0 ? List.copyOf(threads) : List.of();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs the task soon, whatever others do; it throws nothing. While the system refuses new threads, those that are there do
     * all, one task after the other.
     *
     * @throws OutOfMemoryError if there is not even one; then the task will not run
     */
    void execute(Runnable task) {
        lock.lock();
        try {
            callWorker();
            tasks.add(task);
        } finally {
            lock.unlock();
        }
    }

    private void callWorker() {
        if (isComing) {
            return;
        }
        Worker worker = idle.poll();
        if (worker == null) {
            isComing = startThread();
        } else {
            worker.isCalled = true;
            worker.called.signal();
            isComing = true;
        }
    }

    private boolean startThread() {
        Thread thread = factory.newThread(new Worker());
        thread.setName("epona-listener-" + ++startedCount);
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            if (threads.isEmpty()) {
                throw e;
            }
            return false;
        }
        threads.add(thread);
        return true;
    }

    private final class Worker implements Runnable {
        private final Condition called = lock.newCondition();
        /** A new thread was called by being started. */
        private boolean isCalled = true;

        private final int ownGeneration = generation;

        @Override
        public void run() {
            lock.lock();
            try {
                while (isCalled) {
                    isCalled = false;
                    isComing = false;
                    runTasks();
                    awaitCall();
                }
            } finally {
                threads.remove(Thread.currentThread());
                lock.unlock();
            }
        }

        private void runTasks() {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                if (!tasks.isEmpty()) {
                    callWorker();
                }
                lock.unlock();
                try {
                    task.run();
                } finally {
                    lock.lock();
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
                    // The application interrupted a thread that is not its own; it ends when it has long been idle.
                    remainingNs = IDLE_LIMIT_NS;
                }
            }
            if (!isCalled) {
                idle.remove(this);
            }
        }
    }
}
