package io.epona.perf.isolation;

import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ProviderException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs rows against one broker: measures the bystander first idle, then disturbed. The calling thread makes no JMS call
 * and every wait of it has a deadline, so a stuck client yields a result too.
 */
public final class IsolationBenchmark {
    private static final long PREPARE_TIMEOUT_S = 120;

    /** The unmeasured first phase, as a share of a measured one. It lets the effects of the preparation pass. */
    private static final double SETTLE_SHARE = 0.25;

    private final BenchmarkTarget target;
    private final double durationS;
    private final long timeoutMs;

    /**
     * @param durationS the length of each of the two phases
     * @param timeoutMs how long a send may block, and how long to wait for messages after a phase
     */
    public IsolationBenchmark(BenchmarkTarget target, double durationS, long timeoutMs) {
        this.target = target;
        this.durationS = durationS;
        this.timeoutMs = timeoutMs;
    }

    /** Runs a row on new connections and destinations. The broker must have the row's settings. */
    public IsolationResult run(IsolationRow row) throws ProviderException, IOException, InterruptedException {
        return run(row.newDisturbance(durationS));
    }

    IsolationResult run(Disturbance disturbance) throws ProviderException, IOException, InterruptedException {
        IsolationClients clients = new IsolationClients(target, timeoutMs);
        ExecutorService threads = Executors.newCachedThreadPool(IsolationBenchmark::newThread);
        // A single thread, so that a phase cannot use the session while the phase before is stuck in it.
        ExecutorService sender = Executors.newSingleThreadExecutor(IsolationBenchmark::newThread);
        try {
            Bystander bystander =
                    threads.submit(() -> disturbance.prepare(clients)).get(PREPARE_TIMEOUT_S, TimeUnit.SECONDS);
            return measure(disturbance, bystander, clients, sender, threads);
        } catch (ExecutionException e) {
            return IsolationResult.failed("preparation failed: " + e.getCause());
        } catch (TimeoutException _) {
            return IsolationResult.failed("preparation timed out: waitedS=" + PREPARE_TIMEOUT_S);
        } finally {
            sender.shutdownNow();
            clients.close(threads);
            threads.shutdownNow();
        }
    }

    private IsolationResult measure(
            Disturbance disturbance,
            Bystander bystander,
            IsolationClients clients,
            ExecutorService sender,
            ExecutorService threads)
            throws InterruptedException {
        runPhase(bystander, sender, durationS * SETTLE_SHARE, _ -> {});
        BystanderResult idle = runPhase(bystander, sender, durationS, _ -> {});
        Future<?> before = sender.submit(() -> {
            disturbance.beforeSchedule(bystander.session());
            return null;
        });
        String problem = failureOf(before, timeoutMs);
        long idleLinkBytes = clients.slowLinkBytes();
        Future<?> running = threads.submit(() -> {
            disturbance.run();
            return null;
        });
        try {
            BystanderResult disturbed = runPhase(bystander, sender, durationS, disturbance::afterSend);
            Map<String, Long> figures = new HashMap<>(disturbance.figures());
            if (clients.hasSlowLinks()) {
                figures.put("received over slow links, bytes", clients.slowLinkBytes() - idleLinkBytes);
            }
            return new IsolationResult(idle, disturbed, figures, problem == null ? failureOf(running, 0) : problem);
        } finally {
            running.cancel(true);
        }
    }

    private BystanderResult runPhase(
            Bystander bystander, ExecutorService sender, double seconds, Bystander.SessionTask afterSend)
            throws InterruptedException {
        BystanderPhase phase = new BystanderPhase(bystander.ratePerS(), seconds);
        // If the sender fails, its remaining messages are reported as incomplete.
        sender.submit(() -> {
            bystander.send(phase, afterSend);
            return null;
        });
        return phase.awaitResult(TimeUnit.MILLISECONDS.toNanos(timeoutMs));
    }

    /** Returns why a part of the disturbance has failed; null if it has succeeded, or still runs after the wait. */
    private static String failureOf(Future<?> task, long waitMs) throws InterruptedException {
        try {
            task.get(waitMs, TimeUnit.MILLISECONDS);
            return null;
        } catch (TimeoutException _) {
            return null;
        } catch (ExecutionException e) {
            return "disturbance failed: " + e.getCause();
        }
    }

    private static Thread newThread(Runnable work) {
        Thread thread = new Thread(work, "perf-isolation");
        thread.setDaemon(true);
        return thread;
    }
}
