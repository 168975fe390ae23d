package io.epona.jms.receive;

import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;

/**
 * The consumers' side of a recover or rollback: returns unacknowledged deliveries to the broker. Guarded by the session
 * lock.
 */
public final class ConsumerRollbackHandler {
    private final int sessionNumber;
    private final SessionLock lock;
    private final SessionConsumerSet consumers;
    private final ConsumerFlowControl flow;
    private final PrefetchReturner returner;
    private final AcknowledgementBatcher acknowledgements;
    private final ConsumerLifecycle lifecycle;

    ConsumerRollbackHandler(
            int sessionNumber,
            SessionLock lock,
            SessionConsumerSet consumers,
            ConsumerFlowControl flow,
            PrefetchReturner returner,
            AcknowledgementBatcher acknowledgements,
            ConsumerLifecycle lifecycle) {
        this.sessionNumber = sessionNumber;
        this.lock = lock;
        this.consumers = consumers;
        this.flow = flow;
        this.returner = returner;
        this.acknowledgements = acknowledgements;
        this.lifecycle = lifecycle;
    }

    /** Starts returning all unacknowledged deliveries; those that arrive from now on are dropped. Lock held. */
    public void beginRecovery() {
        assert lock.isHeld();
        acknowledgements.write();
        flow.setRecovering(true);
        for (ClientConsumer consumer : consumers.all()) {
            returner.returnAll(consumer, ReturnCause.ROLLBACK);
            consumer.prefetch().slowStart().onRolledBack();
        }
    }

    /** Notes the request, so that a resume can say whether a broker may have counted its deliveries. Lock held. */
    public void onRequested(RequestsAwaitingResponse.Request request) {
        flow.onRecoveryRequested(request);
    }

    /** Builds the recover request, which reports what the application has received. Lock held. */
    public OutgoingFrame recoverFrame(int request, boolean isUncounted) {
        assert lock.isHeld();
        return SessionRequestEncoder.recover(request, sessionNumber, consumers.deliveredRanges(), isUncounted);
    }

    /**
     * Called once the broker has requeued the deliveries. Lock held.
     *
     * @param releasesAll whether to forget acknowledged deliveries too, because their commit has failed. A resume would
     *     otherwise reclaim them in place of their redeliveries, and nobody would settle them
     */
    public void endRecovery(boolean releasesAll) {
        assert lock.isHeld();
        flow.setRecovering(false);
        consumers.orderGuard().lower();
        if (consumers.all().stream()
                .anyMatch(each -> releasesAll ? each.deliveries().count() > 0 : each.hasUnacknowledged())) {
            lifecycle.onRolledBack();
        }
        for (ClientConsumer consumer : consumers.all()) {
            if (releasesAll) {
                consumer.deliveries().releaseAll();
            } else {
                consumer.deliveries().releaseUnacknowledged();
            }
            flow.grant(consumer);
            // A listener without prefetch gets no message until it asks for one again.
            consumer.arrived();
        }
        lifecycle.forgetSettled();
        lock.signalArrival();
    }
}
