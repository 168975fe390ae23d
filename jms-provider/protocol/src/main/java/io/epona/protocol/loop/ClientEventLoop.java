package io.epona.protocol.loop;

import io.epona.shaded.io.netty.channel.IoHandlerContext;
import io.epona.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.epona.shaded.io.netty.channel.nio.NioIoHandler;
import io.epona.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.epona.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The client's event loop. While an application makes blocking calls back to back, the loop is lent to the calling
 * thread, which runs it until its response arrives. The response then wakes one thread instead of two in sequence,
 * which is a significant part of a durable send's latency.
 *
 * <p>Between two such calls no thread runs the loop. Its own thread reclaims it as soon as another thread needs it, or
 * after a millisecond without a call.
 *
 * <p>Whatever escapes a task, a timer or Netty {@linkplain LoopFailures#failAll fails the loop}. Its thread lives on
 * until {@link #end}, so that the connections can report the failure and be closed.
 */
public final class ClientEventLoop extends SingleThreadIoEventLoop implements ClientLoop {
    private static final long MAX_GAP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A slower response is handled by the loop's own thread. */
    private static final long MAX_BORROW_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long MAX_HANDOVER_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long FAILURE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long END_TIMEOUT_MS = 2_000;
    /** The number of back-to-back calls after which the loop is lent. */
    private static final int CALLS_BEFORE_LENDING = 16;

    /** The thread group of virtual threads, on every JDK that has them. */
    private static final String VIRTUAL_THREADS = "VirtualThreads";

    private final BorrowerIoContext borrowerContext = new BorrowerIoContext();
    /** The number of threads that wait without running the loop. */
    private final AtomicInteger waitingCount = new AtomicInteger();
    /** Whether no thread runs the loop. The thread that clears it runs the loop until it sets it again. */
    private final AtomicBoolean isFree = new AtomicBoolean();

    private volatile boolean isLent;
    /** The loop's own thread while it is parked. */
    private volatile Thread parkedThread;
    /** The application thread that currently runs the loop. */
    private volatile Thread borrower;
    /** When the last call ended. */
    private volatile long lastCallNs = System.nanoTime();
    /** The number of back-to-back calls without other activity. Approximate, because threads update it concurrently. */
    private volatile int callCount;

    private final LoopFailures failures = new LoopFailures(this::onFailure);
    private final Runnable runPolledTask = this::runPolledTask;
    /** Confined to the thread that runs the loop. */
    private Runnable polledTask;

    private final OwnThread own;
    private final BusyPoll busyPoll;
    private final FrameBufferPool frameMemory = new FrameBufferPool();

    ClientEventLoop(String threadName) {
        this(new OwnThread(new DefaultThreadFactory(threadName, true)), new BusyPoll());
    }

    private ClientEventLoop(OwnThread own, BusyPoll busyPoll) {
        super(null, own, NioIoHandler.newFactory(SelectorProvider.provider(), () -> busyPoll));
        this.busyPoll = busyPoll;
        this.own = own;
        // Resolves the class now: asking the class loader for it after a failure would need heap.
        LockSupport.unpark(null);
    }

    /** Creates the loop's thread and remembers it. */
    private static final class OwnThread implements ThreadFactory {
        private final ThreadFactory factory;
        private volatile Thread thread;

        OwnThread(ThreadFactory factory) {
            this.factory = factory;
        }

        @Override
        public Thread newThread(Runnable task) {
            thread = SharedDaemonThreadFactory.newThread(task, factory);
            return thread;
        }
    }

    /** The buffer pool for frames that application threads write. */
    @Override
    public FrameBufferPool frameMemory() {
        return frameMemory;
    }

    /** Decides whether the thread that runs the loop, its own or a borrower, polls instead of blocking. */
    @Override
    public BusyPoll busyPoll() {
        return busyPoll;
    }

    /**
     * Shuts the loop down after its queued tasks; later tasks are rejected. Unless called from the loop, blocks for up
     * to two seconds until its thread has exited.
     */
    @Override
    public void end() {
        shutdownGracefully(0, END_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        reclaim();
        if (!inEventLoop()) {
            SharedDaemonThreadFactory.join(List.of(own.thread), END_TIMEOUT_MS);
        }
        frameMemory.clear();
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        Thread current = borrower;
        return current == null ? super.inEventLoop(thread) : current == thread;
    }

    @Override
    protected void addTask(Runnable task) {
        try {
            super.addTask(task);
        } catch (OutOfMemoryError e) {
            // The caller may already have noted its task as scheduled.
            failures.failAll(e);
            throw e;
        }
        if (!inEventLoop()) {
            reclaim();
        }
    }

    @Override
    public void wakeUp() {
        wakeup(inEventLoop());
    }

    @Override
    public LoopFailures failures() {
        return failures;
    }

    private void onFailure(Throwable escaped) {
        reclaim();
        wakeUp();
    }

    @Override
    protected boolean hasTasks() {
        return super.hasTasks() || failures.isReportDue();
    }

    /** Netty runs each task before it polls the next, so one wrapper serves them all. */
    @Override
    protected Runnable pollTask() {
        polledTask = super.pollTask();
        return polledTask == null ? null : runPolledTask;
    }

    private void runPolledTask() {
        Runnable task = polledTask;
        polledTask = null;
        failures.runGuarded(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(() -> failures.runGuarded(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
        return super.scheduleWithFixedDelay(() -> failures.runGuarded(task), initialDelay, delay, unit);
    }

    @Override
    protected void run() {
        do {
            try {
                super.run();
            } catch (Throwable e) {
                failures.failAll(e);
                LockSupport.parkNanos(FAILURE_PAUSE_NS);
            }
        } while (!isShuttingDown());
    }

    @Override
    protected int runIo() {
        if (isLent) {
            parkWhileLent();
        }
        if (failures.isReportDue() && !failures.report()) {
            LockSupport.parkNanos(FAILURE_PAUSE_NS);
        }
        return super.runIo();
    }

    private void parkWhileLent() {
        parkedThread = Thread.currentThread();
        isFree.set(true);
        boolean isBack = false;
        while (!isBack) {
            LockSupport.parkNanos(MAX_GAP_NS);
            boolean isDue = !isLent || System.nanoTime() - lastCallNs > MAX_GAP_NS;
            isBack = isDue && isFree.compareAndSet(true, false);
        }
        isLent = false;
    }

    /**
     * Lets the calling thread, which awaits a response and holds no lock, borrow the loop if it is lent. Call {@link
     * #runBorrowed} next if this returns true, otherwise {@link #beginWait}.
     */
    @Override
    public boolean tryBorrow() {
        if (!isLent || waitingCount.get() > 0 || isVirtual(Thread.currentThread())) {
            return false;
        }
        boolean isBorrowed = isFree.compareAndSet(true, false);
        long startNs = System.nanoTime();
        while (!isBorrowed && isLent && System.nanoTime() - startNs < MAX_HANDOVER_NS) {
            // The loop's own thread is about to park.
            Thread.yield();
            isBorrowed = isFree.compareAndSet(true, false);
        }
        return isBorrowed;
    }

    /** A virtual thread would pin its carrier while it waits in the selector. */
    private static boolean isVirtual(Thread thread) {
        return VIRTUAL_THREADS.equals(thread.getThreadGroup().getName());
    }

    /** Runs the loop until there is an event, the timeout passes, or the thread is interrupted. */
    @Override
    public void runBorrowed(long timeoutNs) {
        long startNs = System.nanoTime();
        borrower = Thread.currentThread();
        borrowerContext.maxWaitNs = Math.min(timeoutNs, MAX_BORROW_NS);
        try {
            runBorrowedTurn();
        } catch (Throwable e) {
            failures.failAll(e);
        } finally {
            borrower = null;
            lastCallNs = System.nanoTime();
            isFree.set(true);
            if (!isLent || lastCallNs - startNs >= MAX_BORROW_NS || waitingCount.get() > 0) {
                reclaim();
            }
        }
    }

    private void runBorrowedTurn() {
        boolean isBare = NettyThreadLocalCleaner.areNone();
        try {
            ioHandler().run(borrowerContext);
            // The overload without a limit bypasses pollTask.
            runAllTasks(MAX_BORROW_NS);
        } finally {
            NettyThreadLocalCleaner.clear(isBare);
        }
    }

    /** Registers the calling thread as waiting for the loop without running it. */
    @Override
    public void beginWait() {
        if (waitingCount.incrementAndGet() > 1 || isLent) {
            reclaim();
        }
    }

    /**
     * Ends the wait that {@link #beginWait} began.
     *
     * @param hasResponse whether the thread got a response, and may make another call
     */
    @Override
    public void endWait(boolean hasResponse) {
        boolean isAlone = waitingCount.decrementAndGet() == 0;
        long nowNs = System.nanoTime();
        boolean isNext = isAlone && hasResponse && nowNs - lastCallNs < MAX_GAP_NS;
        lastCallNs = nowNs;
        callCount = isNext ? callCount + 1 : 0;
        if (callCount >= CALLS_BEFORE_LENDING) {
            isLent = true;
            ioHandler().wakeup();
        }
    }

    /** Returns the loop to its own thread at once. */
    private void reclaim() {
        callCount = 0;
        if (isLent || isFree.get()) {
            isLent = false;
            LockSupport.unpark(parkedThread);
        }
    }

    /** The I/O context of an application thread that runs the loop. */
    private final class BorrowerIoContext implements IoHandlerContext {
        private long maxWaitNs;

        @Override
        public boolean canBlock() {
            // The handler would swallow an interrupt that the application must see.
            return !hasTasks()
                    && !hasScheduledTasks()
                    && !Thread.currentThread().isInterrupted();
        }

        @Override
        public long delayNanos(long currentTimeNanos) {
            return Math.min(maxWaitNs, ClientEventLoop.this.delayNanos(currentTimeNanos));
        }

        @Override
        public long deadlineNanos() {
            return ClientEventLoop.this.deadlineNanos();
        }
    }
}
