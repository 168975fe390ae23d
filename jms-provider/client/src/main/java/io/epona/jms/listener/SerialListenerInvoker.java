package io.epona.jms.listener;

import io.epona.jms.session.SessionLock;
import java.util.function.Supplier;

/**
 * Invokes a session's listeners one at a time, borrowing one of the {@link ListenerThreadPool} for as long as there is
 * work. Guarded by the session's monitor.
 */
final class SerialListenerInvoker {
    private final SessionLock lock;
    private final ListenerThreadPool threads;
    private final Supplier<ListenerInvocation> next;
    private final Runnable turn = this::run;
    private final Runnable requestThread = this::requestThread;
    /** The class loader of the application that created the session. */
    private final ClassLoader contextClassLoader = Thread.currentThread().getContextClassLoader();

    /** Whether a thread is running or has been requested. */
    private boolean isScheduled;

    /** Null while no thread is running. */
    private ActiveWorker visit;

    /**
     * The running thread and its current invocation. A short-lived object, because storing each invocation in a
     * long-lived one would cause work for the garbage collector.
     */
    private static final class ActiveWorker {
        private final Thread thread = Thread.currentThread();
        private ListenerInvocation current;
    }

    /** @param next supplies the next invocation, with the lock held; null if there is none now */
    SerialListenerInvoker(SessionLock lock, ListenerThreadPool threads, Supplier<ListenerInvocation> next) {
        this.lock = lock;
        this.threads = threads;
        this.next = next;
    }

    /** Requests a thread unless one is already scheduled. Lock held. */
    void schedule() {
        assert lock.isHeld();
        if (!isScheduled) {
            lock.wakeAfterUnlock(requestThread);
            isScheduled = true;
        }
    }

    private void requestThread() {
        try {
            threads.execute(turn);
        } catch (Throwable e) {
            // No thread could be created, and there may be no further arrival to try again.
            lock.scope().fail(e);
            lock.lock();
            isScheduled = false;
            lock.unlock();
        }
    }

    /** The running invocation; null if there is none. Lock held. */
    ListenerInvocation current() {
        assert lock.isHeld();
        return visit == null ? null : visit.current;
    }

    /** The thread of the running listener; null if there is none. Lock held. */
    Thread thread() {
        return current() == null ? null : visit.thread;
    }

    /** Whether the calling thread is the running listener. */
    boolean isListenerThread() {
        ActiveWorker present = visit;
        return present != null && present.thread == Thread.currentThread();
    }

    private void run() {
        Thread.currentThread().setContextClassLoader(contextClassLoader);
        lock.lock();
        try {
            ActiveWorker own = new ActiveWorker();
            visit = own;
            for (own.current = next.get(); own.current != null; own.current = next.get()) {
                callApplication(own);
            }
        } catch (Throwable e) {
            lock.scope().fail(e);
        } finally {
            visit = null;
            isScheduled = false;
            lock.unlock();
            Thread.currentThread().setContextClassLoader(null);
        }
    }

    private void callApplication(ActiveWorker own) {
        ListenerInvocation work = own.current;
        lock.unlock();
        try {
            work.run();
        } catch (Throwable e) {
            // An invocation handles the application's exceptions, so this one is the client's.
            lock.scope().fail(e);
        } finally {
            // Clear an interrupt that the application left on this shared thread, so that the next listener does not
            // see it.
            Thread.interrupted();
            lock.lock();
        }
        try {
            work.finish();
        } finally {
            own.current = null;
            lock.signalArrival();
        }
    }
}
