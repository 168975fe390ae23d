package io.epona.system.simulation.world;

import io.epona.journal.SimulatedCrash;
import java.util.ArrayDeque;
import java.util.Queue;

/** An operating system process: its events wait while it is paused, and never happen once it is killed. */
public final class SimulatedProcess {
    private final VirtualScheduler scheduler;
    private final Queue<Runnable> overdue = new ArrayDeque<>();
    private long pausedUntilNs;
    private boolean isAlive = true;

    public SimulatedProcess(VirtualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    VirtualScheduler scheduler() {
        return scheduler;
    }

    void after(long delayNs, Runnable task) {
        scheduler.after(delayNs, () -> {
            overdue.add(task);
            runOverdue();
        });
    }

    private void runOverdue() {
        while (isAlive && scheduler.nowNs() >= pausedUntilNs && !overdue.isEmpty()) {
            try {
                overdue.remove().run();
            } catch (SimulatedCrash _) {
                assert !isAlive : "crash of another process";
            }
        }
    }

    /** Stops all its threads, as {@code SIGSTOP} or a garbage collection does. Its sockets stay open. */
    public void pause(long durationNs) {
        pausedUntilNs = Math.max(pausedUntilNs, scheduler.nowNs() + durationNs);
        scheduler.after(durationNs, this::runOverdue);
    }

    void kill() {
        isAlive = false;
    }

    public boolean isAlive() {
        return isAlive;
    }
}
