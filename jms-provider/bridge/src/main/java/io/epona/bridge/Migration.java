package io.epona.bridge;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.provider.Secrets;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Drains queues once, a few at a time. One thread calls {@link #run}, and then {@link #finish} whatever has happened.
 */
public final class Migration {
    private static final int PARALLEL_FLOWS = 4;
    private static final long PROGRESS_INTERVAL_MS = 200;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(15);

    /** The longest that {@link #finish} blocks. */
    public static final Duration FINISH_TIMEOUT = STOP_TIMEOUT.plus(COUNT_TIMEOUT);

    private final List<QueueDrain> drains;
    private final ExecutorService threads = newThreads();
    private volatile boolean isStopped;

    /** Something that is done to one queue. */
    private interface Step {
        void run(QueueDrain drain) throws JMSException;
    }

    /** @throws IllegalArgumentException if a source is a topic */
    public Migration(FlowSettings settings, List<Flow> flows) {
        if (flows.stream().anyMatch(flow -> flow.ends().source().isTopic())) {
            throw new IllegalArgumentException("only queues can be drained; use epona bridge for a topic");
        }
        drains = flows.stream().map(flow -> new QueueDrain(settings, flow)).toList();
    }

    /** The number of messages that have been moved so far. Any thread. */
    public long moved() {
        return drains.stream().mapToLong(drain -> drain.flow().status().moved()).sum();
    }

    /**
     * Blocks until all queues are drained.
     *
     * @param onProgress called a few times a second
     * @throws JMSException if a queue makes no progress for the timeout, or after {@link #stop}; a later migration
     *     continues
     */
    public void run(Duration timeout, Runnable onProgress) throws JMSException, InterruptedException {
        List<? extends Future<?>> pending =
                tasks(this::drain).stream().map(threads::submit).toList();
        for (int done = 0; done < pending.size(); ) {
            try {
                pending.get(done).get(PROGRESS_INTERVAL_MS, TimeUnit.MILLISECONDS);
                done++;
            } catch (TimeoutException _) {
                checkProgress(timeout);
            } catch (ExecutionException e) {
                throw failure(
                        drains.get(done).flow(), Secrets.redact(e.getCause().toString()));
            }
            onProgress.run();
            if (isStopped) {
                throw new JMSException("migration was interrupted, run it again to continue");
            }
        }
    }

    private void drain(QueueDrain drain) throws JMSException {
        if (!isStopped) {
            drain.run();
        }
    }

    /** Makes {@link #run} fail, and ends each flow after its current batch. Any thread. */
    public void stop() {
        isStopped = true;
        drains.forEach(drain -> drain.flow().stop());
    }

    /** Stops the flows, and returns a balance for each. A queue that cannot be counted in time has no count in it. */
    public List<Balance> finish() {
        stop();
        threads.shutdown();
        ExecutorService counters = newThreads();
        try {
            // An interrupt in a commit would leave its outcome unknown.
            threads.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            threads.shutdownNow();
            counters.invokeAll(tasks(QueueDrain::countLeft), COUNT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdownNow();
            counters.shutdownNow();
        }
        return drains.stream().map(QueueDrain::balance).toList();
    }

    private List<Callable<Void>> tasks(Step step) {
        return drains.stream()
                .<Callable<Void>>map(drain -> () -> {
                    step.run(drain);
                    return null;
                })
                .toList();
    }

    private void checkProgress(Duration timeout) throws JMSException {
        for (QueueDrain drain : drains) {
            Flow flow = drain.flow();
            if (drain.isFlowRunning() && flow.status().stalledNs() > timeout.toNanos()) {
                throw failure(flow, flow.status().problem().orElse("a broker does not respond"));
            }
        }
    }

    private static JMSException failure(Flow flow, String reason) {
        return new JMSException("migration has failed, run it again to continue: source="
                + flow.ends().source() + " reason=" + reason);
    }

    private static ExecutorService newThreads() {
        return Executors.newFixedThreadPool(PARALLEL_FLOWS, task -> {
            Thread thread = new Thread(task, "epona-migrate");
            thread.setDaemon(true);
            return thread;
        });
    }
}
