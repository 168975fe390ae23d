package io.epona.perf.idiom;

import io.epona.perf.idiom.IdiomResult.Status;
import io.epona.perf.machine.CpuMeter;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ProviderException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One idiom on one provider. Its steps run on a thread of its own, which has the provider's context class loader. The
 * caller {@linkplain #await awaits} each step before it starts the next. After a failure, the remaining steps are
 * skipped.
 */
final class IdiomMeasurement {
    /** The time that a step may take beyond its duration. Filling or draining a scaled backlog can take minutes. */
    private static final long SLACK_NS = TimeUnit.MINUTES.toNanos(10);

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final List<Double> ratesPerS = new ArrayList<>();
    private final List<Long> bytesPerOperation = new ArrayList<>();
    private final List<Double> brokerCpuUs = new ArrayList<>();
    private CpuMeter cpu;
    private IdiomClients clients;
    private IdiomLoad load;
    private Future<?> step;
    private long limitNs;
    private Throwable failure;

    private interface Step {
        void run() throws Exception;
    }

    void startSetUp(Idiom idiom, BenchmarkTarget target, String options, IdiomSizes sizes) {
        start(0, () -> {
            cpu = new CpuMeter(target.processes());
            clients = new IdiomClients(target, options, sizes);
            load = idiom.open(clients);
        });
    }

    void startWarmUp(long durationNs) {
        start(durationNs, () -> measure(durationNs, false));
    }

    void startRound(long durationNs) {
        start(durationNs, () -> measure(durationNs, true));
    }

    private void measure(long durationNs, boolean isRecorded) throws Exception {
        long endNs = System.nanoTime() + durationNs;
        long operations = 0;
        long elapsedNs = 0;
        long bytes = 0;
        long cpuNs = 0;
        do {
            long leftNs = endNs - System.nanoTime();
            load.prepare();
            long cpuBeforeNs = cpu.brokerNs();
            IdiomLoad.Sample sample = run(leftNs);
            cpuNs += cpu.brokerNs() - cpuBeforeNs;
            operations += sample.operations();
            elapsedNs += sample.elapsedNs();
            bytes += sample.bytes();
        } while (System.nanoTime() - endNs < 0);
        if (isRecorded) {
            ratesPerS.add(operations * 1e9 / elapsedNs);
            if (bytes > 0) {
                bytesPerOperation.add(bytes / operations);
            }
            if (!cpu.brokers().isEmpty()) {
                brokerCpuUs.add(cpuNs / 1e3 / operations);
            }
        }
    }

    private IdiomLoad.Sample run(long leftNs) throws Exception {
        try {
            return load.run(leftNs);
        } finally {
            // A listener's exception is the cause of the timeout that follows it.
            clients.checkListeners();
        }
    }

    /** The last step, which also runs after a failure, and then only closes the connections. */
    void startFinish() {
        boolean hasFailed = failure != null;
        step = thread.submit(() -> {
            try (IdiomClients closing = clients) {
                if (!hasFailed) {
                    closing.finish();
                }
            }
            return null;
        });
        thread.shutdown();
    }

    private void start(long durationNs, Step next) {
        if (failure == null) {
            limitNs = durationNs + SLACK_NS;
            step = thread.submit(() -> {
                next.run();
                return null;
            });
        }
    }

    void await() throws InterruptedException {
        try {
            if (!step.isCancelled()) {
                step.get(limitNs, TimeUnit.NANOSECONDS);
            }
        } catch (ExecutionException e) {
            failure = Objects.requireNonNullElse(failure, e.getCause());
        } catch (TimeoutException e) {
            step.cancel(true);
            failure = Objects.requireNonNullElse(failure, e);
        }
    }

    IdiomResult result() {
        if (failure == null) {
            return new IdiomResult(
                    Status.VERIFIED,
                    List.copyOf(ratesPerS),
                    "",
                    List.copyOf(bytesPerOperation),
                    List.copyOf(brokerCpuUs));
        }
        // Once the ordinary factory is loaded, only the XA factory can be missing.
        return clients != null && failure instanceof ProviderException
                ? new IdiomResult(Status.UNSUPPORTED, List.of(), failure.getMessage())
                : new IdiomResult(Status.FAILED, List.of(), failure.toString());
    }
}
