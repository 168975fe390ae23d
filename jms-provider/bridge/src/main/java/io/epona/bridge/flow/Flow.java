package io.epona.bridge.flow;

import io.epona.bridge.provider.MessageFeed;
import io.epona.bridge.provider.ProviderSession;
import io.epona.bridge.provider.Secrets;
import io.epona.bridge.provider.UndeliverableMessageException;
import io.epona.logging.AsyncLogger;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;

/**
 * Moves the messages of one destination, in order, and retries after any failure. Its client id keeps a second process
 * from running the same flow. Runs on one thread; {@link #stop} and {@link #status} are for any.
 */
public final class Flow {
    private static final AsyncLogger LOG = AsyncLogger.of(Flow.class);

    private static final long MIN_BACKOFF_MS = 100;
    private static final long MAX_BACKOFF_MS = 5_000;

    private final FlowSettings settings;
    private final FlowEnds ends;
    private final MessageReader reader;
    private final ParkingQueue parking;
    private final BatchLimit limit;
    private final FlowStatus status = new FlowStatus();
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** These two are replaced whenever the flow connects to its source. */
    private FlowIdentity identity;

    private CommitProtocol protocol;

    /** Null while disconnected. */
    private FlowTarget target;

    private long backoffMs = MIN_BACKOFF_MS;
    private boolean hasCheckedFeed;

    /** A step at the target. */
    private interface TargetStep {
        void run(FlowTarget connected) throws JMSException, XAException;
    }

    /** @throws IllegalArgumentException if source and target are the same */
    public Flow(FlowSettings settings, FlowEnds ends) {
        this.settings = settings;
        this.ends = ends;
        reader = new MessageReader(settings, ends);
        parking = new ParkingQueue(settings, ends);
        limit = new BatchLimit(settings.batchSize(), status);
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
     * @param idleNs {@link Long#MAX_VALUE} for a flow that never ends by itself, even if it has
     *     {@linkplain FlowStatus#haltReason halted}
     * @return false if it was stopped, or has halted
     * @throws IllegalArgumentException if the source rejects the selector
     */
    public boolean run(long idleNs) {
        try {
            while (true) {
                try {
                    return runUntilHalted(idleNs);
                } catch (MessageStaysException e) {
                    onHalted(e);
                    if (idleNs != Long.MAX_VALUE) {
                        return false;
                    }
                    do {
                        pause(MAX_BACKOFF_MS);
                    } while (!e.awaitsParkingQueue() || parking.problem().isPresent());
                }
            }
        } catch (CancellationException _) {
            return false;
        } finally {
            closeTarget();
        }
    }

    private boolean runUntilHalted(long idleNs) throws MessageStaysException {
        while (true) {
            try {
                identity = FlowIdentity.of(settings, ends);
                protocol = CommitProtocol.of(settings, identity);
                reader.identify(identity);
                retryTarget(_ -> {});
                return runConnected(idleNs);
            } catch (CancellationException e) {
                throw e;
            } catch (InvalidSelectorException e) {
                throw new IllegalArgumentException("selector is invalid: " + e.getMessage(), e);
            } catch (UndeliverableMessageException e) {
                closeTarget();
                status.onProgress(0, parking.park(e));
            } catch (JMSException | XAException | RuntimeException | LinkageError e) {
                if (limit.onFailed()) {
                    throw new MessageStaysException(
                            "it cannot be received, or cannot be parked in " + ends.parked() + ": " + describe(e),
                            false);
                }
                onFailure("", e);
            }
        }
    }

    private boolean runConnected(long idleNs) throws JMSException, XAException, MessageStaysException {
        String id = identity.atSource();
        try (ProviderSession connection = settings.source().connect(settings.guarantee() == Guarantee.XA, id)) {
            protocol.recover(connection, target.connection());
            // A consumer would create the queue, which only a flow that waits for messages needs.
            if (idleNs != Long.MAX_VALUE
                    && !ends.source().isTopic()
                    && settings.source()
                            .lacksQueue(connection.session(), ends.source().name())) {
                return true;
            }
            parking.check(identity);
            MessageFeed feed = settings.source().consume(connection.session(), ends.source(), id, settings.selector());
            try {
                if (!hasCheckedFeed) {
                    feed.warnOfLimits();
                    hasCheckedFeed = true;
                }
                return drain(new FlowSource(reader, connection, feed, parking, limit), connection, idleNs);
            } catch (JMSException | XAException e) {
                feed.checkDeliverable(MAX_BACKOFF_MS);
                throw e;
            } finally {
                abortSource(connection);
            }
        }
    }

    /** Otherwise the batch would stay in its branch until that times out, and later messages would overtake it. */
    private void abortSource(ProviderSession connection) {
        try {
            if (settings.source().keepsOpenBranchOnClose()) {
                protocol.abortSource(connection);
            }
        } catch (XAException | RuntimeException e) {
            LOG.debug("open branch was not rolled back: source={} cause={}", ends.source(), describe(e));
        }
    }

    private boolean drain(FlowSource source, ProviderSession connection, long idleNs)
            throws JMSException, XAException, MessageStaysException {
        long lastBatchNs = System.nanoTime();
        while (stopped.getCount() > 0) {
            protocol.beginBatch();
            if (!settings.source().defersAcknowledgements()) {
                protocol.beginSource(connection);
            }
            List<BatchEntry> batch = receiveAndSend(source);
            if (batch.isEmpty()) {
                protocol.abortSource(connection);
                retryTarget(connected -> connected.connection().checkConnected());
            } else {
                commit(batch, source, connection);
                lastBatchNs = System.nanoTime();
            }
            onProgress(batch);
            if (source.undeliverable().isPresent()) {
                throw source.undeliverable().get();
            } else if (System.nanoTime() - lastBatchNs > idleNs) {
                return true;
            }
        }
        return false;
    }

    /**
     * Sends each message as soon as it is received, so that both brokers work at once. The next batch cannot begin
     * before this one is committed: the source's commit covers all that its session has received.
     */
    private List<BatchEntry> receiveAndSend(FlowSource source) throws JMSException {
        List<BatchEntry> batch = new ArrayList<>();
        while (source.receiveInto(batch)) {
            BatchEntry entry = batch.getLast();
            boolean isFirst = batch.size() == 1;
            if (!tryTarget(isFirst ? inNewTransaction(batch) : connected -> connected.send(entry))) {
                sendInNewTransaction(batch);
            } else if (isFirst) {
                source.onTargetBegun();
            }
        }
        return batch;
    }

    /**
     * Keeps the batch while the target fails. Returning it would count as a delivery each time, and the source would
     * end up dead-lettering it.
     */
    private void sendInNewTransaction(List<BatchEntry> batch) {
        retryTarget(inNewTransaction(batch));
    }

    private TargetStep inNewTransaction(List<BatchEntry> batch) {
        return connected -> {
            protocol.beginTarget(connected.connection());
            for (BatchEntry entry : batch) {
                connected.send(entry);
            }
        };
    }

    private void commit(List<BatchEntry> batch, FlowSource source, ProviderSession connection)
            throws JMSException, XAException, MessageStaysException {
        List<BatchEntry> parked = parked(batch);
        release(batch, source, connection);
        protocol.prepareSource(connection);
        while (!tryTarget(connected -> protocol.secureTarget(connected.connection()))) {
            sendInNewTransaction(batch);
            protocol.checkSource(connection);
            if (parked(batch).size() > parked.size()) {
                throw new JMSException("target has rejected a message too late to park it, so the batch starts again");
            }
        }
        protocol.commit(connection, target.connection());
    }

    /**
     * Adds the batch's deletion and its parked copies to the source's transaction. Artemis hides a message until it
     * restarts if that is acknowledged in a branch that has timed out. So its branch begins only here, after the waits
     * for the target, and is checked after parking, which a full queue blocks.
     */
    private void release(List<BatchEntry> batch, FlowSource source, ProviderSession connection)
            throws JMSException, XAException, MessageStaysException {
        boolean isDeferred = settings.source().defersAcknowledgements();
        if (isDeferred) {
            protocol.beginSource(connection);
        }
        boolean hasParked = source.parkUnsent(batch);
        if (isDeferred && hasParked) {
            protocol.checkSourceActive(connection);
        }
        source.acknowledge();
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
                target = new FlowTarget(settings, ends.target(), FlowIdentity.targetClientId(identity.atTarget()));
            }
            step.run(target);
            return true;
        } catch (JMSException | XAException | RuntimeException | LinkageError e) {
            onFailure("target: ", e);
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
        limit.onCommitted(batch.size());
        backoffMs = MIN_BACKOFF_MS;
    }

    private void onHalted(MessageStaysException cause) {
        closeTarget();
        String reason = "halted at a message that stays in the source: " + cause.getMessage();
        status.onHalted(reason);
        LOG.warn("flow has halted: source={} reason={}", ends.source(), cause.getMessage());
    }

    private void onFailure(String context, Throwable failure) {
        closeTarget();
        String reason = context + describe(failure);
        if (status.onFailure(reason)) {
            LOG.warn("flow has failed: source={} reason={}", ends.source(), reason);
        }
        pause(backoffMs);
        backoffMs = Math.min(MAX_BACKOFF_MS, 2 * backoffMs);
    }

    /** Without secrets. */
    static String describe(Throwable failure) {
        return Secrets.redact(failure instanceof JMSException ? failure.getMessage() : failure.toString())
                + (failure instanceof XAException xa ? " xaCode=" + xa.errorCode + causeOf(xa) : "");
    }

    private static String causeOf(XAException failure) {
        return failure.getCause() == null ? "" : " cause=" + describe(failure.getCause());
    }

    /** @throws CancellationException if the flow is stopped */
    private void pause(long waitMs) {
        try {
            if (stopped.await(waitMs, TimeUnit.MILLISECONDS)) {
                throw new CancellationException();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }
    }

    private void closeTarget() {
        if (target != null) {
            target.close();
            target = null;
        }
    }
}
