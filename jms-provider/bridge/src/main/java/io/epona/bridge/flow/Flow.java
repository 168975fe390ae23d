package io.epona.bridge.flow;

import io.epona.bridge.provider.ProviderSession;
import io.epona.bridge.provider.Secrets;
import io.epona.logging.AsyncLogger;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;

/**
 * Moves the messages of one destination, in order, and retries after any failure. Its client id keeps a second process from
 * running the same flow. Runs on one thread; {@link #stop} and {@link #status} are for any.
 */
public final class Flow {
    private static final AsyncLogger LOG = AsyncLogger.of(Flow.class);

    private static final long MIN_BACKOFF_MS = 100;
    private static final long MAX_BACKOFF_MS = 5_000;

    /** Each failure counts as a delivery of the whole batch, which the source would end up dead-lettering. */
    private static final int MAX_PARK_ATTEMPTS = 3;

    private final FlowSettings settings;
    private final FlowEnds ends;
    private final String id;
    private final MessageReader reader;
    private final CommitProtocol protocol;
    private final FlowStatus status = new FlowStatus();
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** Null while disconnected. */
    private FlowTarget target;

    private long backoffMs = MIN_BACKOFF_MS;
    /** Since the last commit. */
    private int parkAttempts;

    /** A step at the target. */
    private interface TargetStep {
        void run(FlowTarget connected) throws JMSException, XAException;
    }

    /** @throws IllegalArgumentException if source and target are the same */
    public Flow(FlowSettings settings, FlowEnds ends) {
        this.settings = settings;
        this.ends = ends;
        id = "epona-bridge-" + FlowSettings.hash(settings.name(), ends.source(), ends.target());
        reader = new MessageReader(settings, ends);
        protocol = settings.guarantee() == Guarantee.XA ? new TwoPhaseCommit(id) : new TargetFirstCommit();
    }

    public FlowEnds ends() {
        return ends;
    }

    public FlowStatus status() {
        return status;
    }

    /** Ends {@link #run} after the current batch, or at its next failure. */
    public void stop() {
        stopped.countDown();
    }

    /**
     * Blocks until the flow is stopped, or the source has had no message for a while.
     *
     * @return false if it was stopped
     * @throws IllegalArgumentException if the source rejects the selector
     */
    public boolean run(long idleNs) {

        try {
            while (true) {
                try {
                    retryTarget(connected -> {});
                    return runConnected(idleNs);
                } catch (CancellationException e) {
                    throw e;
                } catch (InvalidSelectorException e) {
                    throw new IllegalArgumentException("selector is invalid: " + e.getMessage(), e);
                } catch (JMSException | XAException | RuntimeException | LinkageError e) {
                    boolean halts = parkAttempts >= MAX_PARK_ATTEMPTS;
                    if (halts) {
                        status.onHalted("cannot park in " + ends.parked() + ": " + Secrets.redact(e.toString()));
                    }
                    onFailure(
                            halts ? "halted until a restart, cannot park in " + ends.parked() + ": " : "",
                            e,
                            halts ? Long.MAX_VALUE : backoffMs);
                }
            }
        } catch (CancellationException e) {
            return false;
        } finally {
            closeTarget();
        }
    }

    private boolean runConnected(long idleNs) throws JMSException, XAException {
        try (ProviderSession connection = settings.source().connect(settings.guarantee() == Guarantee.XA, id)) {
            protocol.recover(connection, target.connection());
            FlowSource source = new FlowSource(settings, ends, reader, connection, id);
            long lastBatchNs = System.nanoTime();
            while (stopped.getCount() > 0) {
                protocol.beginSource(connection);
                List<BatchEntry> batch = source.receive();
                if (batch.isEmpty()) {
                    protocol.cancelSource(connection);
                    retryTarget(connected -> connected.connection().checkConnected());
                } else {
                    transfer(batch, source, connection);
                    lastBatchNs = System.nanoTime();
                }
                onProgress(batch);
                if (System.nanoTime() - lastBatchNs > idleNs) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Keeps the batch while the target fails. Returning it would count as a delivery each time, and the source would end up
     * dead-lettering it.
     */
    private void transfer(List<BatchEntry> batch, FlowSource source, ProviderSession connection)
            throws JMSException, XAException {
        TargetStep send = connected -> {
            protocol.beginTarget(connected.connection());
            connected.send(batch, ends.target());
        };
        retryTarget(send);
        List<BatchEntry> parked = parked(batch);
        // Some brokers reject a send only when its transaction ends.
        parkAttempts += parked.isEmpty() ? 0 : 1;
        for (BatchEntry entry : parked) {
            source.park(entry);
        }
        protocol.prepareSource(connection);
        while (!tryTarget(connected -> protocol.secureTarget(connected.connection()))) {
            retryTarget(send);
            protocol.checkSource(connection);
            if (parked(batch).size() > parked.size()) {
                throw new JMSException("target has rejected a message too late to park it, so the batch starts again");
            }
        }
        protocol.commit(connection, target.connection());
    }

    private static List<BatchEntry> parked(List<BatchEntry> batch) {
        return batch.stream().filter(BatchEntry::isParked).toList();
    }

    private void retryTarget(TargetStep step) {
        boolean isDone = false;
        while (!isDone) {
            isDone = tryTarget(step);
        }
    }

    private boolean tryTarget(TargetStep step) {
        try {
            if (target == null) {
                checkDuplicateDetection();
                target = new FlowTarget(settings, id + "-target");
            }
            step.run(target);
            return true;
        } catch (JMSException | XAException | RuntimeException | LinkageError e) {
            onFailure("target: ", e, backoffMs);
            return false;
        }
    }

    /** Throws if the guarantee rests on duplicate detection, and the target is known to have none. */
    public void checkDuplicateDetection() throws JMSException {
        if (settings.guarantee() == Guarantee.DUPLICATE_ID) {
            Optional<String> problem =
                    settings.target().findDuplicateDetectionProblem(ends.target(), settings.batchSize());
            if (problem.isPresent()) {
                throw new JMSException(
                        ends.target() + " would not detect duplicates, use --guarantee xa: " + problem.get());
            }
        }
    }

    private void onProgress(List<BatchEntry> batch) {
        if (status.hasFailed()) {
            LOG.info("flow has resumed: source={}", ends.source());
        }
        int parkedCount = parked(batch).size();
        status.onProgress(batch.size() - parkedCount, parkedCount);
        parkAttempts = batch.isEmpty() ? parkAttempts : 0;
        backoffMs = MIN_BACKOFF_MS;
    }

    /** @throws CancellationException if the flow is stopped */
    private void onFailure(String context, Throwable failure, long waitMs) {
        closeTarget();
        String reason = context
                + Secrets.redact(failure instanceof JMSException ? failure.getMessage() : failure.toString())
                + (failure instanceof XAException xa ? " xaCode=" + xa.errorCode : "");
        if (status.onFailure(reason)) {
            LOG.warn("flow has failed: source={} reason={}", ends.source(), reason);
        }
        try {
            if (stopped.await(waitMs, TimeUnit.MILLISECONDS)) {
                throw new CancellationException();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }
        backoffMs = Math.min(MAX_BACKOFF_MS, 2 * backoffMs);
    }

    private void closeTarget() {
        if (target != null) {
            target.close();
            target = null;
        }
    }
}
