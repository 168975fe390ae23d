package io.epona.cluster.membership;

import java.io.IOException;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of a node, from the check of its files until it leaves the cluster. It holds the {@link NodeState},
 * and the jobs and timers that the node waits for. {@code ClusterJoinCoordinator}, {@code Resync} and
 * {@code ClusterParticipation} supply its steps. A step decides, and may write a marker file; requests to peers and
 * long file operations are jobs.
 *
 * <p>Confined to the thread that calls {@link #doWork}, except where stated.
 */
public final class NodeLifecycle {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeLifecycle.class);
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Host host;
    private final Queue<Step> finishedJobs = new ConcurrentLinkedQueue<>();
    private final Queue<Timer> timers = new PriorityQueue<>((one, other) -> Long.signum(one.dueNs - other.dueNs));
    private Consumer<NodeState> listener = _ -> {};
    private volatile NodeState state = NodeState.WAITING;

    /** Supplies the time and runs the jobs: a runner with threads, or a simulation. */
    public interface Host extends NanoClock, Executor {
        /** Asks for a duty cycle soon. Any thread. */
        void wake();
    }

    /** Work that may block. */
    @FunctionalInterface
    interface Job<T> {
        T run() throws IOException;
    }

    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /** A step that takes a result. */
    @FunctionalInterface
    interface Handler<T> {
        void accept(T result) throws IOException;
    }

    private record Timer(long dueNs, Step step) {}

    public NodeLifecycle(Host host) {
        this.host = host;
    }

    /** The current state. Any thread. */
    public NodeState state() {
        return state;
    }

    /** Sets the listener that is given each new state. */
    public void listen(Consumer<NodeState> onEntered) {
        listener = onEntered;
    }

    void enter(NodeState next) {
        if (!state.permits(next)) {
            throw new IllegalStateException("illegal transition of a node: from=" + state + " to=" + next);
        }
        LOGGER.debug("lifecycle: from={} to={}", state, next);
        state = next;
        listener.accept(next);
    }

    /** The host's monotonic time. Any thread. */
    long nowNs() {
        return host.nanoTime();
    }

    /** Requests a duty cycle. Any thread. */
    void wake() {
        host.wake();
    }

    void at(long dueNs, Step step) {
        timers.add(new Timer(dueNs, step));
    }

    void after(long delayNs, Step step) {
        at(nowNs() + delayNs, step);
    }

    /** Starts a job without a result, whose failure {@link #doWork} throws. */
    void execute(Step job, Step onDone) {
        start(withoutResult(job), _ -> onDone.run());
    }

    static Job<Void> withoutResult(Step job) {
        return () -> {
            job.run();
            return null;
        };
    }

    /** Starts a job whose failure {@link #doWork} throws. */
    <T> void start(Job<T> job, Handler<T> onDone) {
        start(job, onDone, failure -> {
            throw failure;
        });
    }

    <T> void start(Job<T> job, Handler<T> onDone, Handler<IOException> onFailed) {
        host.execute(() -> {
            try {
                T result = job.run();
                finishedJobs.add(() -> onDone.accept(result));
            } catch (IOException e) {
                finishedJobs.add(() -> onFailed.accept(e));
            } catch (Throwable e) {
                finishedJobs.add(() -> {
                    throw e;
                });
            }
            host.wake();
        });
    }

    /**
     * Takes one step for a finished job or a timer. Returns how many nanoseconds the next call may wait for a wake-up.
     */
    long doWork() throws IOException {
        Step step = finishedJobs.poll();
        if (step == null) {
            long waitNs = timers.isEmpty() ? MAX_WAIT_NS : timers.peek().dueNs - nowNs();
            if (waitNs > 0) {
                return Math.min(waitNs, MAX_WAIT_NS);
            }
            step = timers.remove().step;
        }
        step.run();
        return 0;
    }
}
