package io.epona.protocol.transport;

import io.epona.shaded.io.netty.channel.IoHandlerContext;
import io.epona.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.epona.shaded.io.netty.channel.nio.NioIoHandler;
import io.epona.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * An event loop to connect from. It has a thread, but while an application does nothing else than ask one thing after the
 * other, the loop is lent: the thread that waits for an answer runs it. The answer then wakes one thread instead of two one
 * after the other, which is a good part of the time that a durable send takes.
 *
 * <p>Between two such calls nobody runs the loop. Its own thread takes it back as soon as somebody else needs it, and when
 * no call has come for a millisecond.
 */
public final class ClientLoop extends SingleThreadIoEventLoop {
    private static final long MAX_GAP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** An answer that takes longer comes by way of the loop's own thread. */
    private static final long MAX_LEAD_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long MAX_HANDOVER_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long END_TIMEOUT_MS = 2_000;
    /** So many calls have to follow one another closely. */
    private static final int CALLS_BEFORE_LENDING = 16;

    /** The group in which every JDK that has virtual threads says that they are. */
    private static final String VIRTUAL_THREADS = "VirtualThreads";

    private final Leading leading = new Leading();
    /** The threads that wait for something and do not run the loop. */
    private final AtomicInteger waitingCount = new AtomicInteger();
    /** Whether nobody runs the loop. Whoever sets it to false does so until it is set back. */
    private final AtomicBoolean isFree = new AtomicBoolean();

    private volatile boolean isLent;
    /** The loop's own thread while it stands aside. */
    private volatile Thread aside;
    /** The thread that runs the loop in its stead at this moment. */
    private volatile Thread leader;
    /** When a call ended last. */
    private volatile long lastCallNs = System.nanoTime();
    /** The calls that followed one another with nothing else going on. Threads may count at once, so it is a guess. */
    private volatile int callCount;

    private final OwnThread own;
    private final FrameMemory frameMemory = new FrameMemory();

    ClientLoop(String threadName) {
        this(new OwnThread(new DefaultThreadFactory(threadName, true)));
    }

    private ClientLoop(OwnThread own) {
        super(null, own, NioIoHandler.newFactory());
        this.own = own;
    }

    /** Makes the loop's thread, and knows it from then on. */
    private static final class OwnThread implements ThreadFactory {
        private final ThreadFactory factory;
        private volatile Thread thread;

        OwnThread(ThreadFactory factory) {
            this.factory = factory;
        }

        @Override
        public Thread newThread(Runnable task) {
            thread = BareThreads.newThread(task, factory);
            return thread;
        }
    }

    /** For frames that are written by threads which wait for the loop. */
    public FrameMemory frameMemory() {
        return frameMemory;
    }

    /**
     * Ends the loop when it has done what it was given; later tasks are rejected. Blocks until its thread is gone, for two
     * seconds at most, unless the loop calls.
     */
    public void end() {
        shutdownGracefully(0, END_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        callBack();
        if (!inEventLoop()) {
            BareThreads.join(List.of(own.thread), END_TIMEOUT_MS);
        }
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        Thread current = leader;
        return current == null ? super.inEventLoop(thread) : current == thread;
    }

    @Override
    protected void addTask(Runnable task) {
        super.addTask(task);
        if (!inEventLoop()) {
            callBack();
        }
    }

    @Override
    protected int runIo() {
        if (isLent) {
            standAside();
        }
        return super.runIo();
    }

    private void standAside() {
        aside = Thread.currentThread();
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
     * Has the calling thread, which waits for an answer and holds no lock, run the loop if that is lent. If this returns
     * true, {@link #lead} is to follow, else {@link #beginWait}.
     */
    public boolean tryLead() {
        if (!isLent || waitingCount.get() > 0 || isVirtual(Thread.currentThread())) {
            return false;
        }
        boolean isLeading = isFree.compareAndSet(true, false);
        long startNs = System.nanoTime();
        while (!isLeading && isLent && System.nanoTime() - startNs < MAX_HANDOVER_NS) {
            // The loop's own thread has just been told to stand aside.
            Thread.yield();
            isLeading = isFree.compareAndSet(true, false);
        }
        return isLeading;
    }

    /** Such a thread would keep its carrier while it waits for the sockets. */
    private static boolean isVirtual(Thread thread) {
        return VIRTUAL_THREADS.equals(thread.getThreadGroup().getName());
    }

    /** Runs the loop until something has happened, the time has passed, or the thread is interrupted. */
    public void lead(long timeoutNs) {
        long startNs = System.nanoTime();
        boolean isBare = ThreadTraces.areNone();
        leader = Thread.currentThread();
        leading.maxWaitNs = Math.min(timeoutNs, MAX_LEAD_NS);
        try {
            ioHandler().run(leading);
            runAllTasks();
        } finally {
            ThreadTraces.clear(isBare);
            leader = null;
            lastCallNs = System.nanoTime();
            isFree.set(true);
            if (!isLent || lastCallNs - startNs >= MAX_LEAD_NS || waitingCount.get() > 0) {
                callBack();
            }
        }
    }

    /** The calling thread waits for what the loop does, and does not run it. */
    public void beginWait() {
        if (waitingCount.incrementAndGet() > 1 || isLent) {
            callBack();
        }
    }

    /**
     * The calling thread does not wait any more.
     *
     * @param isAnswered whether it got an answer to what it had asked, and may ask more
     */
    public void endWait(boolean isAnswered) {
        boolean isAlone = waitingCount.decrementAndGet() == 0;
        long nowNs = System.nanoTime();
        boolean isNext = isAlone && isAnswered && nowNs - lastCallNs < MAX_GAP_NS;
        lastCallNs = nowNs;
        callCount = isNext ? callCount + 1 : 0;
        if (callCount >= CALLS_BEFORE_LENDING) {
            isLent = true;
            ioHandler().wakeup();
        }
    }

    /** Somebody needs the loop at once, whatever those do that ask one thing after the other. */
    private void callBack() {
        callCount = 0;
        if (isLent || isFree.get()) {
            isLent = false;
            LockSupport.unpark(aside);
        }
    }

    /** How a thread that waits for an answer waits for the sockets. */
    private final class Leading implements IoHandlerContext {
        private long maxWaitNs;

        @Override
        public boolean canBlock() {
            // The handler would swallow an interrupt, of which the application has to learn.
            return !hasTasks()
                    && !hasScheduledTasks()
                    && !Thread.currentThread().isInterrupted();
        }

        @Override
        public long delayNanos(long currentTimeNanos) {
            return Math.min(maxWaitNs, ClientLoop.this.delayNanos(currentTimeNanos));
        }

        @Override
        public long deadlineNanos() {
            return ClientLoop.this.deadlineNanos();
        }
    }
}
