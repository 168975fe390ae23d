package io.epona.broker;

import io.epona.broker.core.BrokerCore;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.Users;
import io.epona.journal.SimulatedJournal;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** The core with a simulated clock, event loop and disk. */
final class SimulatedCore implements BrokerEventLoop {
    static final int GRACE_MS = 100;

    /** So little memory that messages spill and transactions become large. */
    private static final Limits LIMITS = new Limits(20_000, 2_000, 1_000, 1_000);

    /** Redelivers without limit. */
    private static final DeliveryPolicy PATIENT = new DeliveryPolicy(0, 0, 1, 0, 0, "", "");

    private static final long RETENTION_MS = TimeUnit.HOURS.toMillis(1);
    private static final long LOOK_NS = 10_000;
    private static final int MAX_CYCLES = 10_000;

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMs).thenComparingLong(Task::number));
    private SimulatedJournal journal;
    private BrokerCore core;
    private long nowMs = 1;
    private long taskCount;
    private long lookCount;
    private boolean isCycleRequested;

    private record Task(long dueMs, long number, Runnable work) {}

    SimulatedCore(Random random) {
        journal = new SimulatedJournal(random, this::nowMs);
    }

    void start() throws Exception {
        CoreSettings settings = new CoreSettings(
                LIMITS,
                GRACE_MS,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT.with("#", PATIENT),
                Users.none(),
                new CoreSettings.XaSettings(RETENTION_MS, RETENTION_MS));
        core = new BrokerCore(settings, journal::recover, this, this::nowMs);
        core.start();
    }

    /** Simulates a process or machine crash: unsynced data may be lost. */
    void crash() {
        tasks.clear();
        journal = journal.afterCrash();
    }

    /** Shuts down gracefully. */
    void stop() {
        core.stop(ErrorCode.BROKER_CLOSING, "");
        journal.close();
        crash();
    }

    BrokerCore core() {
        return core;
    }

    long nowMs() {
        return nowMs;
    }

    /** Runs due tasks and ends the duty cycle. */
    void cycle() {
        int left = MAX_CYCLES;
        do {
            isCycleRequested = false;
            while (!tasks.isEmpty() && tasks.element().dueMs() <= nowMs) {
                tasks.remove().work().run();
            }
            core.endCycle();
        } while (isCycleRequested && --left > 0);
        if (left == 0) {
            throw new AssertionError("core asks for one duty cycle after the other");
        }
    }

    void sync() {
        if (journal.sync()) {
            core.onDurable();
            cycle();
        }
    }

    /** Each reading advances the clock, so that busy waits terminate. */
    @Override
    public long nanoTime() {
        lookCount++;
        return TimeUnit.MILLISECONDS.toNanos(nowMs) + lookCount * LOOK_NS;
    }

    /** Advances the clock and runs each task when it is due. */
    void pass(long ms) {
        long end = nowMs + ms;
        while (!tasks.isEmpty() && tasks.element().dueMs() <= end) {
            nowMs = Math.max(nowMs, tasks.element().dueMs());
            cycle();
        }
        nowMs = end;
        cycle();
    }

    @Override
    public Timer schedule(long delayMs, Runnable work) {
        Task task = new Task(nowMs + delayMs, taskCount++, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public void requestCycle() {
        isCycleRequested = true;
    }
}
