package io.epona.system.scaling;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the method calls and loop iterations of a broker that a {@link CountingClassLoader} has loaded. */
public final class WorkCounter {
    /** The broker's threads are not synchronized with each other, so a few counts may be lost. */
    private static final AtomicLong COUNT = new AtomicLong();

    private WorkCounter() {}

    /** Called by the instrumented code. */
    public static void count() {
        COUNT.lazySet(COUNT.getPlain() + 1);
    }

    static long total() {
        return COUNT.get();
    }
}
