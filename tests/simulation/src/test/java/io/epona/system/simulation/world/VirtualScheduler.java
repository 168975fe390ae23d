package io.epona.system.simulation.world;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The virtual clock and the queue of all future events. Only one thread runs at a time: the one that calls {@link
 * #runUntil}, or a {@link Coroutine} that an event has resumed. All choices come from one seeded generator.
 */
public final class VirtualScheduler {
    /** Each reading by the code under test advances the clock, so that its busy waits end. */
    private static final long READING_NS = 100;

    private static final long START_MS = 1_800_000_000_000L;
    private static final long MAX_EVENTS = 5_000_000;

    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::dueNs).thenComparingLong(Event::number));
    private final List<Runnable> cleanups = new ArrayList<>();
    private final Random random;
    private long nowNs = TimeUnit.SECONDS.toNanos(1);
    private long eventCount;
    private Throwable failure;

    private record Event(long dueNs, long number, Runnable task) {}

    public VirtualScheduler(Random random) {
        this.random = random;
    }

    public static long ms(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }

    public Random random() {
        return random;
    }

    public long nowNs() {
        return nowNs;
    }

    /** The wall clock of the brokers. */
    public long nowMs() {
        return START_MS + TimeUnit.NANOSECONDS.toMillis(nowNs);
    }

    public long eventCount() {
        return eventCount;
    }

    long readClock() {
        pass(READING_NS);
        return nowNs;
    }

    /** Lets time pass within an event. */
    void pass(long ns) {
        nowNs += ns;
    }

    /** How long a woken thread waits for a processor: mostly microseconds, sometimes a time slice. */
    long wakeUpNs() {
        return 1_000 + random.nextInt(random.nextInt(50) == 0 ? 3_000_000 : 40_000);
    }

    public void after(long delayNs, Runnable task) {
        events.add(new Event(nowNs + Math.max(0, delayNs), eventCount++, task));
    }

    /** Ends the trial after the current event, for code whose caller would swallow an exception. */
    public void fail(Throwable cause) {
        failure = failure == null ? cause : failure;
    }

    /**
     * Runs events until the condition holds, and returns false if the time passes first.
     *
     * @throws AssertionError if an event has failed
     */
    public boolean runUntil(BooleanSupplier condition, long timeoutNs) {
        long endNs = nowNs + timeoutNs;
        while (failure == null && !condition.getAsBoolean()) {
            if (events.isEmpty() || events.element().dueNs() > endNs) {
                nowNs = Math.max(nowNs, endNs);
                return false;
            } else if (eventCount > MAX_EVENTS) {
                throw new AssertionError("simulation never rests: events=" + eventCount);
            }
            Event next = events.remove();
            nowNs = Math.max(nowNs, next.dueNs());
            next.task().run();
        }
        if (failure != null) {
            throw failure instanceof AssertionError error ? error : new AssertionError(failure.toString(), failure);
        }
        return true;
    }

    public void run(long durationNs) {
        runUntil(() -> false, durationNs);
    }

    void onClose(Runnable cleanup) {
        cleanups.add(cleanup);
    }

    /** Ends the threads and frees the buffers that are left, also those of killed processes. */
    public void close() {
        for (int i = 0; i < cleanups.size(); i++) {
            cleanups.get(i).run();
        }
    }
}
