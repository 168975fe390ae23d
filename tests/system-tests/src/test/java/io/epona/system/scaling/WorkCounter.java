package io.epona.system.scaling;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the method calls and loop iterations of a broker that a {@link CountingClassLoader} has loaded, and its duty
 * cycles.
 */
public final class WorkCounter {
    private static final AtomicLong COUNT = new AtomicLong();
    private static final AtomicLong CYCLES = new AtomicLong();
    private static final AtomicLong COUNT_AT_LAST_CYCLE = new AtomicLong();
    private static final AtomicLong CHEAPEST_CYCLE = new AtomicLong(Long.MAX_VALUE);

    private WorkCounter() {}

    /** Called by the instrumented code. */
    public static void count() {
        COUNT.incrementAndGet();
    }

    /** Called by the instrumented code at the start of each duty cycle. */
    public static void countCycle() {
        long count = COUNT.get();
        CHEAPEST_CYCLE.accumulateAndGet(count - COUNT_AT_LAST_CYCLE.getAndSet(count), Math::min);
        CYCLES.incrementAndGet();
    }

    static long total() {
        return COUNT.get();
    }

    static long cycles() {
        return CYCLES.get();
    }

    /** Returns the least work from one duty cycle to the next since the last call. */
    static long takeCheapestCycle() {
        return CHEAPEST_CYCLE.getAndSet(Long.MAX_VALUE);
    }
}
