package io.epona.perf.idiom;

import io.epona.perf.idiom.IdiomResult.Status;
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
            clients = new IdiomClients(target, options, sizes);
            load = idiom.open(clients);
        });
    }

    void startWarmUp(long durationNs) {
        start(durationNs, () -> measure(durationNs));
    }

    void startRound(long durationNs) {
        start(durationNs, () -> {
            IdiomLoad.Sample sample = measure(durationNs);
            ratesPerS.add(sample.operations() * 1e9 / sample.elapsedNs());
            if (sample.bytes() > 0) {
                bytesPerOperation.add(sample.bytes() / sample.operations());
            }
        });
    }

    private IdiomLoad.Sample measure(long durationNs) throws Exception {
        try {
            return load.measure(durationNs);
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
            return new IdiomResult(Status.VERIFIED, List.copyOf(ratesPerS), "", List.copyOf(bytesPerOperation));
        }
        // Once the ordinary factory is loaded, only the XA factory can be missing.
        return clients != null && failure instanceof ProviderException
                ? new IdiomResult(Status.UNSUPPORTED, List.of(), failure.getMessage())
                : new IdiomResult(Status.FAILED, List.of(), failure.toString());
    }
}
