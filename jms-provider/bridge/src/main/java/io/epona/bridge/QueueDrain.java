package io.epona.bridge;

import io.epona.bridge.flow.Backlog;
import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.provider.Secrets;
import io.epona.logging.AsyncLogger;
import jakarta.jms.JMSException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs a flow until its queue is empty, and counts the queue before and after. Runs on one thread; any may read it. */
final class QueueDrain {
    private static final AsyncLogger LOG = AsyncLogger.of(QueueDrain.class);

    /** A queue counts as drained when it has delivered nothing for so long. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(2);

    /** Together they outlast Epona's default grace period. */
    private static final int MAX_FRUITLESS_PASSES = 6;

    private final FlowSettings settings;
    private final Flow flow;
    private volatile boolean isFlowRunning;
    private volatile Backlog atStart;
    private volatile Backlog left;

    QueueDrain(FlowSettings settings, Flow flow) {
        this.settings = settings;
        this.flow = flow;
    }

    Flow flow() {
        return flow;
    }

    boolean isFlowRunning() {
        return isFlowRunning;
    }

    /**
     * Blocks until the queue is drained, or the flow stops or halts. Tries again while a browser finds messages: the
     * source may be slow, or still hold them for a consumer that has gone.
     */
    void run() throws JMSException {
        countAtStart();
        int fruitlessPasses = 0;
        for (long before = 0; runFlow(); before = flow.status().moved()) {
            Backlog backlog = Backlog.browse(settings, flow.ends());
            fruitlessPasses = flow.status().moved() == before ? fruitlessPasses + 1 : 0;
            // Last, so that a target which accepts nothing has not made them due early.
            if (settings.movesDelayed() && backlog.hidden() > 0 && fruitlessPasses < MAX_FRUITLESS_PASSES) {
                settings.source().releaseDelayed(flow.ends().source().name());
            } else if (backlog.total() == backlog.hidden() || fruitlessPasses == MAX_FRUITLESS_PASSES) {
                left = backlog;
                return;
            }
        }
    }

    /** The flow retries after a failure, or reports it, so one in counting need not end the migration. */
    private void countAtStart() {
        try {
            atStart = Backlog.count(settings, flow.ends());
        } catch (JMSException | RuntimeException e) {
            LOG.warn(
                    "queue cannot be counted at the start: source={} cause={}",
                    flow.ends().source(),
                    Secrets.redact(e.toString()));
        }
    }

    private boolean runFlow() {
        flow.status().onStarted();
        isFlowRunning = true;
        try {
            return flow.run(IDLE_NS) && flow.status().haltReason().isEmpty();
        } finally {
            isFlowRunning = false;
        }
    }

    /** Counts what is left, unless {@link #run} has got that far. Blocks. */
    void countLeft() throws JMSException {
        if (left == null) {
            left = Backlog.count(settings, flow.ends());
        }
    }

    Balance balance() {
        return new Balance(
                flow.ends(),
                Optional.ofNullable(atStart),
                flow.status().moved(),
                flow.status().parked(),
                Optional.ofNullable(left),
                flow.status().hasFailedAtMessage());
    }
}
