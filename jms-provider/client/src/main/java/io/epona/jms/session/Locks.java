package io.epona.jms.session;

import java.util.concurrent.locks.ReentrantLock;

/** Locking for code that must keep its state consistent while the heap is exhausted. */
public final class Locks {
    private Locks() {}

    /** Like {@link ReentrantLock#lock}, which on JDK 17 throws if it cannot allocate a node for its queue. */
    public static void acquire(ReentrantLock lock) {
        try {
            lock.lock();
        } catch (OutOfMemoryError e) {
            while (!lock.tryLock()) {
                Thread.yield();
            }
        }
    }
}
