package io.epona.system.simulation.world;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A thread that runs only while the scheduler waits for it, from one blocking call to the next. The real blocking code
 * of the client therefore runs in an order that the seed alone decides.
 */
public final class Coroutine extends Thread {
    /** In real time. A coroutine that takes longer is blocked on something that is not simulated. */
    private static final long TURN_TIMEOUT_S = 60;

    private static final long MAX_POLL_NS = VirtualScheduler.ms(200);
    private static final long FOREVER_NS = Long.MAX_VALUE / 4;

    private final SimulatedProcess process;
    private final Body body;
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore yielded = new Semaphore(0);
    /** Counts the turns, so that a wake-up that was meant for an earlier wait is ignored. */
    private long turn;

    private boolean isDone;
    private boolean isAborted;

    /** The code that a coroutine runs. An exception fails the trial. */
    public interface Body {
        void run() throws Exception;
    }

    /** Unwinds a coroutine that is still blocked when the trial ends. */
    private static final class Aborted extends Error {
        private static final long serialVersionUID = 1;
    }

    Coroutine(SimulatedProcess process, String name, Body body) {
        super(name);
        this.process = process;
        this.body = body;
        setDaemon(true);
    }

    public static Coroutine start(SimulatedProcess process, String name, Body body) {
        Coroutine coroutine = new Coroutine(process, name, body);
        coroutine.start();
        return coroutine;
    }

    public static Coroutine current() {
        return (Coroutine) Thread.currentThread();
    }

    public SimulatedProcess process() {
        return process;
    }

    @Override
    public void start() {
        super.start();
        process.scheduler().onClose(this::abort);
        unpark();
    }

    @Override
    public void run() {
        resumed.acquireUninterruptibly();
        try {
            checkNotAborted();
            body.run();
        } catch (Throwable e) {
            process.scheduler().fail(e);
        } finally {
            isDone = true;
            yielded.release();
        }
    }

    /** Whether it has returned, or its process was killed. */
    public boolean isOver() {
        return isDone || !process.isAlive();
    }

    public boolean isIn(SimulatedProcess other) {
        return process == other;
    }

    /** Interrupts its current or next blocking call. */
    public void interruptCall() {
        interrupt();
        unpark();
    }

    void unpark() {
        resumeAfter(process.scheduler().wakeUpNs());
    }

    private void resumeAfter(long delayNs) {
        long awaitedTurn = turn;
        process.after(delayNs, () -> {
            if (turn == awaitedTurn) {
                runTurn();
            }
        });
    }

    private void runTurn() {
        if (isDone) {
            return;
        }
        turn++;
        resumed.release();
        try {
            if (!yielded.tryAcquire(TURN_TIMEOUT_S, TimeUnit.SECONDS)) {
                isDone = true;
                throw stuck("thread blocks outside the simulation");
            }
        } catch (InterruptedException e) {
            throw new AssertionError("simulation was interrupted", e);
        }
    }

    /** An error with this coroutine's stack. */
    public AssertionError stuck(String problem) {
        AssertionError error = new AssertionError(problem + ": thread=" + getName());
        error.setStackTrace(getStackTrace());
        return error;
    }

    /** Yields until {@link #unpark} or the timeout. Only the coroutine itself may call this. */
    void park(long timeoutNs) {
        checkNotAborted();
        if (timeoutNs < FOREVER_NS) {
            resumeAfter(timeoutNs);
        }
        yielded.release();
        resumed.acquireUninterruptibly();
        checkNotAborted();
    }

    private void checkNotAborted() {
        if (isAborted) {
            throw new Aborted();
        }
    }

    private void abort() {
        isAborted = true;
        runTurn();
    }

    /** Lets virtual time pass for the calling coroutine; an interrupt may shorten it. */
    public static void delay(long durationNs) {
        current().park(durationNs);
    }

    /** Blocks the calling coroutine until a condition holds, which the scheduler polls. */
    public static void await(BooleanSupplier condition) {
        Coroutine own = current();
        while (!condition.getAsBoolean()) {
            own.poll(condition, own.turn, VirtualScheduler.ms(1));
            own.park(FOREVER_NS);
        }
    }

    private void poll(BooleanSupplier condition, long awaitedTurn, long delayNs) {
        process.after(delayNs, () -> {
            if (turn == awaitedTurn && condition.getAsBoolean()) {
                runTurn();
            } else if (turn == awaitedTurn) {
                poll(condition, awaitedTurn, Math.min(MAX_POLL_NS, 2 * delayNs));
            }
        });
    }
}
