package io.epona.bridge;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.QueueSurvey;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Drains queues once, a few at a time. */
public final class Migration {
    private static final int PARALLEL_FLOWS = 4;
    private static final long PROGRESS_INTERVAL_MS = 200;

    /** A queue counts as drained when it has delivered nothing for so long. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(2);

    /** Together they outlast Epona's default grace period. */
    private static final int MAX_FRUITLESS_RUNS = 6;

    private final FlowSettings settings;
    private final List<Flow> flows;
    private final Set<Flow> running = ConcurrentHashMap.newKeySet();

    /**
     * The outcome for one queue.
     *
     * @param left what the source still has
     */
    public record Result(FlowEnds ends, long moved, long parked, QueueSurvey left) {}

    /** @throws IllegalArgumentException if a source is a topic */
    public Migration(FlowSettings settings, List<Flow> flows) {
        if (flows.stream().anyMatch(flow -> flow.ends().source().isTopic())) {
            throw new IllegalArgumentException("only queues can be drained; use epona bridge for a topic");
        }
        this.settings = settings;
        this.flows = List.copyOf(flows);
    }

    /** The number of messages that have been moved so far. Any thread. */
    public long moved() {
        return flows.stream().mapToLong(flow -> flow.status().moved()).sum();
    }

    /**
     * Blocks until all queues are drained.
     *
     * @param onProgress called a few times a second
     * @throws JMSException if a queue makes no progress for the timeout; a later migration continues it
     */
    public List<Result> run(Duration timeout, Runnable onProgress) throws JMSException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_FLOWS, Migration::newThread);
        try {
            List<Future<Result>> pending = flows.stream()
                    .map(flow -> threads.submit(() -> drain(flow)))
                    .toList();
            List<Result> results = new ArrayList<>();
            while (results.size() < pending.size()) {
                try {
                    results.add(pending.get(results.size()).get(PROGRESS_INTERVAL_MS, TimeUnit.MILLISECONDS));
                } catch (TimeoutException e) {
                    checkProgress(timeout);
                } catch (ExecutionException e) {
                    throw failure(flows.get(results.size()), e.getCause().toString());
                }
                onProgress.run();
            }
            return results;
        } finally {
            flows.forEach(Flow::stop);
            threads.shutdownNow();
        }
    }

    /** Tries again while a browser finds messages: the source may be slow, or still hold them for a consumer that has gone. */
    private Result drain(Flow flow) throws JMSException {
        for (int fruitlessRuns = 0; ; ) {
            long before = flow.status().moved();
            flow.status().onStarted();
            running.add(flow);
            boolean isIdle = flow.run(IDLE_NS);
            running.remove(flow);
            QueueSurvey left = QueueSurvey.of(settings, flow.ends());
            fruitlessRuns = flow.status().moved() == before ? fruitlessRuns + 1 : 0;
            // Last, so that a target which accepts nothing has not made them due early.
            boolean releases =
                    isIdle && settings.movesDelayed() && left.hidden() > 0 && fruitlessRuns < MAX_FRUITLESS_RUNS;
            if (releases) {
                settings.source().releaseDelayed(flow.ends().source().name());
            } else if (!isIdle || left.total() == left.hidden() || fruitlessRuns == MAX_FRUITLESS_RUNS) {
                return new Result(
                        flow.ends(), flow.status().moved(), flow.status().parked(), left);
            }
        }
    }

    private void checkProgress(Duration timeout) throws JMSException {
        for (Flow flow : running) {
            if (flow.status().stalledNs() > timeout.toNanos()) {
                throw failure(flow, flow.status().problem().orElse("a broker does not respond"));
            }
        }
    }

    private static JMSException failure(Flow flow, String reason) {
        return new JMSException("migration has failed, run it again to continue: source="
                + flow.ends().source() + " reason=" + reason);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "epona-migrate");
        thread.setDaemon(true);
        return thread;
    }
}
