package io.epona.broker.simulation;

import io.epona.broker.runtime.BrokerEventLoop;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * An event loop whose monotonic clock moves only when it is told to. It has nothing to do with the broker's wall clock.
 */
final class SimulatedLoop implements BrokerEventLoop {
    /** Each reading advances the clock, so that busy waits terminate. */
    private static final long READING_NS = 2_000;

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNs).thenComparingLong(Task::number));
    private long nowNs = TimeUnit.SECONDS.toNanos(1);
    private long taskCount;
    private boolean isCycleRequested;

    private record Task(long dueNs, long number, Runnable work) {}

    @Override
    public Timer schedule(long delayMs, Runnable work) {
        Task task = new Task(nowNs + TimeUnit.MILLISECONDS.toNanos(delayMs), taskCount++, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public void requestCycle() {
        isCycleRequested = true;
    }

    @Override
    public long nanoTime() {
        nowNs += READING_NS;
        return nowNs;
    }

    long nowNs() {
        return nowNs;
    }

    void pass(long ns) {
        nowNs += ns;
    }

    /** Moves the clock to the next task, but not beyond a limit. */
    void skipTo(long limitNs) {
        nowNs = Math.max(
                nowNs,
                tasks.isEmpty() ? limitNs : Math.min(limitNs, tasks.element().dueNs()));
    }

    /** Runs the tasks due now, but not those they schedule. Returns whether a duty cycle must end. */
    boolean runDueTasks() {
        long dueNs = nowNs;
        long last = taskCount;
        while (!tasks.isEmpty()
                && tasks.element().dueNs() <= dueNs
                && tasks.element().number() < last) {
            tasks.remove().work().run();
            isCycleRequested = true;
        }
        boolean isDue = isCycleRequested;
        isCycleRequested = false;
        return isDue;
    }

    /** Discards all tasks, as a process exit does. */
    void clear() {
        tasks.clear();
        isCycleRequested = false;
    }
}
