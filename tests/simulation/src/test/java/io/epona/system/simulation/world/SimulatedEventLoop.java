package io.epona.system.simulation.world;

import io.epona.protocol.loop.BusyPoll;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.FrameBufferPool;
import io.epona.protocol.loop.FrameMemoryBudget;
import io.epona.protocol.loop.LoopFailures;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelPromise;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import io.epona.shaded.io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.epona.shaded.io.netty.util.concurrent.Future;
import io.epona.shaded.io.netty.util.concurrent.ScheduledFuture;
import io.epona.shaded.io.netty.util.concurrent.Ticker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** A Netty event loop on the virtual clock. Like a real one, it serves its ready sockets, then its timers and tasks. */
final class SimulatedEventLoop extends AbstractScheduledEventExecutor implements ClientLoop {
    private static final long NOT_ARMED = Long.MAX_VALUE;

    private final SimulatedProcess process;
    private final VirtualScheduler scheduler;
    private final Runnable afterTurn;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Set<SimulatedChannel> channels = new LinkedHashSet<>();
    private final Set<SimulatedChannel> ready = new LinkedHashSet<>();
    private final LoopFailures failures = new LoopFailures(this::onEscaped);

    /** So small that a backlog moves to the heap, and makes its senders wait. */
    private final FrameBufferPool frameMemory = new FrameBufferPool(new FrameMemoryBudget(128 * 1024, 64 * 1024));

    private final Ticker ticker = new VirtualTicker();
    private Runnable beforeDiscard = tasks::clear;
    private long armedNs = NOT_ARMED;
    private boolean isTurnDue;
    private boolean isInTurn;
    private boolean isSynchronous;
    private boolean isShutdown;

    SimulatedEventLoop(SimulatedProcess process, Runnable afterTurn) {
        this.process = process;
        this.scheduler = process.scheduler();
        this.afterTurn = afterTurn;
        scheduler.onClose(this::discard);
    }

    private final class VirtualTicker implements Ticker {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return scheduler.readClock();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            throw new UnsupportedOperationException("nothing sleeps");
        }
    }

    @Override
    public LoopFailures failures() {
        return failures;
    }

    /** Nothing runs out of memory here, so whatever escapes the client's code is a bug. */
    private void onEscaped(Throwable cause) {
        if (process.isAlive()) {
            scheduler.fail(cause);
        }
    }

    SimulatedProcess process() {
        return process;
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    /** From now on a task runs as soon as it is submitted, for a caller that blocks until then. */
    void runTasksAtOnce() {
        isSynchronous = true;
    }

    @Override
    public void execute(Runnable task) {
        lazyExecute(task);
        wakeUp();
    }

    @Override
    public void lazyExecute(Runnable task) {
        if (isShutdown) {
            throw new RejectedExecutionException("event loop has shut down");
        }
        tasks.add(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return watched(super.schedule(task, delay, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
        return watched(super.scheduleWithFixedDelay(task, initialDelay, delay, unit));
    }

    /** A timer keeps its exception in its future, where nobody would look. */
    private ScheduledFuture<?> watched(ScheduledFuture<?> timer) {
        timer.addListener(done -> {
            if (!done.isSuccess() && !done.isCancelled() && process.isAlive()) {
                scheduler.fail(done.cause());
            }
        });
        return timer;
    }

    /** The channel has input, or room for output. */
    void onReady(SimulatedChannel channel) {
        ready.add(channel);
        requestTurn();
    }

    void onClosed(SimulatedChannel channel) {
        channels.remove(channel);
    }

    private void requestTurn() {
        if (!isTurnDue) {
            isTurnDue = true;
            process.after(scheduler.wakeUpNs(), () -> {
                isTurnDue = false;
                turn();
            });
        }
    }

    private void turn() {
        if (isShutdown) {
            return;
        }
        inLoop(() -> {
            // A pause may begin after the sockets were polled, and then the timers come first.
            if (scheduler.random().nextInt(4) > 0) {
                serveSockets();
            }
            fetchFromScheduledTaskQueue(tasks);
            runTasks();
        });
        if (!ready.isEmpty()) {
            requestTurn();
        }
        armTimer();
        afterTurn.run();
    }

    private void inLoop(Runnable work) {
        isInTurn = true;
        try {
            work.run();
        } finally {
            isInTurn = false;
        }
    }

    private void serveSockets() {
        List<SimulatedChannel> selected = new ArrayList<>(ready);
        ready.clear();
        Collections.shuffle(selected, scheduler.random());
        selected.forEach(SimulatedChannel::serve);
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void armTimer() {
        long dueNs = nextScheduledTaskDeadlineNanos();
        if (dueNs >= 0 && dueNs < armedNs) {
            armedNs = dueNs;
            process.after(dueNs - scheduler.nowNs() + scheduler.wakeUpNs(), () -> {
                if (armedNs == dueNs) {
                    armedNs = NOT_ARMED;
                    turn();
                }
            });
        }
    }

    /** Runs the queued tasks, and closes all channels. */
    @Override
    public void end() {
        inLoop(() -> {
            runTasks();
            List.copyOf(channels).forEach(SimulatedChannel::close);
            runTasks();
            cancelScheduledTasks();
        });
        isShutdown = true;
    }

    /** Frees the pooled buffers of a loop that has not ended. The trial is over, so no state matters any more. */
    private void discard() {
        process.kill();
        if (!isShutdown) {
            beforeDiscard.run();
            end();
        }
    }

    /** Has this task run, instead of the queued ones being dropped. Those of links within the JVM own buffers. */
    void beforeDiscard(Runnable task) {
        beforeDiscard = task;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(channel.newPromise());
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        channels.add((SimulatedChannel) promise.channel());
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @Deprecated
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return isInTurn;
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        end();
        return terminationFuture();
    }

    @Override
    public Future<?> terminationFuture() {
        return isShutdown ? newSucceededFuture(null) : newPromise();
    }

    @Override
    @Deprecated
    public void shutdown() {
        end();
    }

    @Override
    public boolean isShuttingDown() {
        return isShutdown;
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown;
    }

    @Override
    public FrameBufferPool frameMemory() {
        return frameMemory;
    }

    /** Has no effect, since this loop has no selector. */
    @Override
    public BusyPoll busyPoll() {
        return new BusyPoll();
    }

    @Override
    public boolean tryBorrow() {
        return false;
    }

    @Override
    public void runBorrowed(long timeoutNs) {
        throw new IllegalStateException("this loop is never lent");
    }

    @Override
    public void beginWait() {
        // Only a loop that is lent counts its waiters.
    }

    @Override
    public void wakeUp() {
        if (isSynchronous && !isInTurn) {
            inLoop(this::runTasks);
        } else if (!isInTurn) {
            requestTurn();
        }
    }

    @Override
    public void endWait(boolean hasResponse) {
        // Only a loop that is lent counts its waiters.
    }
}
