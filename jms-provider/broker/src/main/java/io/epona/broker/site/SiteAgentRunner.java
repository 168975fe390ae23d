package io.epona.broker.site;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.journal.JournalOpenException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;

/**
 * Runs the calls to one {@link SiteAgent} on whichever thread owns the journal: the one that starts the broker, then
 * the event loop, and last the one that stops the broker. Thread-safe.
 */
public final class SiteAgentRunner implements AutoCloseable {
    private static final long IDLE_MS = 100;
    private static final long WRITING_MS = 1;
    private static final long CALL_TIMEOUT_MS = 10_000;
    private static final long LOOP_EXIT_TIMEOUT_MS = 120_000;

    private final SiteAgent agent;

    /** The calls that wait for the disk, and are then repeated. */
    private final Queue<PendingCall<?>> parked = new ConcurrentLinkedQueue<>();
    /** The calls that wait for the agent. The blocked callers and the journal's pending reads bound the queue. */
    private final BlockingQueue<PendingCall<?>> calls = new LinkedBlockingQueue<>();

    /** Held by a thread other than the event loop while it owns the journal. */
    private final ReentrantLock ownership = new ReentrantLock();

    private volatile Runnable wakeUp = () -> {};
    private volatile SitePhase phase;
    private volatile SiteStatus status = SiteStatus.UNKNOWN;
    private volatile boolean isClosed;
    private volatile boolean hasServed;
    /** The time of the agent's last tick; empty while a core runs, whose event loop has its own liveness probe. */
    private volatile OptionalLong tickNs = OptionalLong.empty();

    /** A call to an agent. Any other exception than a rejection stops the broker. */
    @FunctionalInterface
    public interface Call<T> {
        /** Runs the call on the agent's thread. It must neither block nor return null. */
        T on(SiteAgent agent) throws RequestRejectedException;
    }

    private record PendingCall<T>(Call<T> call, CompletableFuture<Optional<T>> result) {
        /** Returns whether the call was parked. It has no result then, and the task runs once it can be repeated. */
        boolean run(SiteAgent agent, Runnable retry) {
            boolean isParked = false;
            try {
                T value = call.on(agent);
                isParked = agent.parkIfAwaitingRead(retry);
                if (!isParked) {
                    result.complete(Optional.of(value));
                }
            } catch (RequestRejectedException e) {
                result.completeExceptionally(e);
            } finally {
                if (!isParked) {
                    cancel();
                }
            }
            return isParked;
        }

        void cancel() {
            result.complete(Optional.empty());
        }
    }

    SiteAgentRunner(SiteAgent agent) {
        this.agent = agent;
        phase = agent.phase();
    }

    /** See {@link LocalSite#call}. */
    <T> Optional<T> call(Call<T> call) throws RequestRejectedException {
        PendingCall<T> pending = new PendingCall<>(_ -> callAndPublish(call), new CompletableFuture<>());
        calls.add(pending);
        try {
            // The owner may have run the call already, and closed because of it.
            if (isClosed && calls.remove(pending)) {
                return Optional.empty();
            }
            wakeUp.run();
            return pending.result().get(CALL_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw (RequestRejectedException) e.getCause();
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            pending.cancel();
            parked.remove(pending);
            calls.remove(pending);
        }
    }

    private <T> T callAndPublish(Call<T> call) throws RequestRejectedException {
        T result = call.on(agent);
        status = agent.status();
        return result;
    }

    /** See {@link LocalSite#lastStatus}. */
    SiteStatus lastStatus() {
        return isClosed ? SiteStatus.UNKNOWN : status;
    }

    /** See {@link LocalSite#isStalled}. */
    boolean isStalled(long durationMs) {
        OptionalLong lastNs = tickNs;
        return lastNs.isPresent() && System.nanoTime() - lastNs.getAsLong() > TimeUnit.MILLISECONDS.toNanos(durationMs);
    }

    /** The agent's phase after its last call. */
    SitePhase phase() {
        return phase;
    }

    /**
     * Runs the agent on this thread until the site is the primary.
     *
     * @throws JournalOpenException if the journal must be closed instead
     */
    public void awaitServing() throws JournalOpenException {
        runWithoutCore(() -> {});
        if (isClosed || phase != SitePhase.SERVING) {
            throw new JournalOpenException("site has closed its journal before it could serve: phase=" + phase, null);
        }
    }

    /**
     * Moves the agent to the event loop of a core that has started.
     *
     * @param stopCore called there when the core must stop
     */
    public void serveOn(BrokerEventLoop loop, Runnable stopCore) {
        hasServed = true;
        Runnable runCalls = () -> {
            while (phase == SitePhase.SERVING && run(calls.poll())) {
                if (phase == SitePhase.STOPPING) {
                    stopCore.run();
                }
            }
        };
        wakeUp = () -> {
            try {
                loop.schedule(0, runCalls);
            } catch (RejectedExecutionException _) {
                // The thread that has stopped the event loop runs the call, or cancels it.
            }
        };
        wakeUp.run();
    }

    /**
     * Completes a switchover, a fence or a shutdown on this thread, once the event loop has exited.
     *
     * @param awaitLoopExit waits for at most so many milliseconds, and returns whether it has
     * @throws JournalOpenException if it does not exit, and so may still write to the journal
     */
    public void finish(LongPredicate awaitLoopExit) throws JournalOpenException {
        if (phase == SitePhase.STOPPING && !isClosed) {
            if (!awaitLoopExit.test(LOOP_EXIT_TIMEOUT_MS)) {
                throw new JournalOpenException(
                        "site cannot change its role, the event loop has not stopped; start the broker again: waitedMs="
                                + LOOP_EXIT_TIMEOUT_MS,
                        null);
            }
            wakeUp = () -> {};
            runWithoutCore(agent::onCoreStopped);
        } else if (hasServed && !isClosed && awaitLoopExit.test(IDLE_MS)) {
            wakeUp = () -> {};
            runWithoutCore(agent::onCoreStopped);
        }
    }

    private void runWithoutCore(Runnable first) throws JournalOpenException {
        ownership.lock();
        try {
            if (!isClosed) {
                // The journal forgets the tasks that the event loop has parked.
                agent.attach(this::schedule);
                retryParked();
                first.run();
            }
            while (!isClosed && tick()) {
                tickNs = OptionalLong.of(System.nanoTime());
                if (agent.isSaturated()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(WRITING_MS));
                } else {
                    run(calls.poll(agent.isBusy() ? WRITING_MS : IDLE_MS, TimeUnit.MILLISECONDS));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new JournalOpenException("interrupted while the site did not serve", e);
        } finally {
            tickNs = OptionalLong.empty();
            ownership.unlock();
        }
    }

    /** Returns whether the agent goes on without a core. */
    private boolean tick() throws JournalOpenException {
        agent.tick();
        if (agent.phase() == SitePhase.WAITING) {
            // The new phase ends the pause before the next request, whose response may end the wait.
            status = agent.status();
        }
        phase = agent.phase();
        return phase != SitePhase.SERVING && !phase.isFinal() && !agent.isDrained();
    }

    /**
     * Runs a call, and returns whether there was one.
     *
     * @param pending null for none
     */
    private boolean run(PendingCall<?> pending) {
        if (pending != null && !pending.result().isDone()) {
            if (pending.run(agent, this::retryParked)) {
                parked.add(pending);
            }
            phase = agent.phase();
        }
        return pending != null;
    }

    private void retryParked() {
        for (PendingCall<?> pending = parked.poll(); pending != null; pending = parked.poll()) {
            calls.add(pending);
        }
        wakeUp.run();
    }

    /** Queues a task of the journal like a call for which nobody waits. */
    private void schedule(long delayMs, Runnable task) {
        Call<Boolean> call = _ -> {
            task.run();
            return true;
        };
        Runnable add = () -> calls.add(new PendingCall<>(call, new CompletableFuture<>()));
        if (delayMs == 0) {
            add.run();
        } else {
            CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(add);
        }
    }

    /** Ends {@link #awaitServing} and {@link #finish} soon. Never blocks. */
    public void abort() {
        isClosed = true;
    }

    /** Blocks until only the event loop may still use the journal. */
    @Override
    public void close() {
        abort();
        ownership.lock();
        ownership.unlock();
        parked.forEach(PendingCall::cancel);
        calls.forEach(PendingCall::cancel);
    }
}
