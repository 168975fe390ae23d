package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.Demand;

/**
 * Returns a consumer's prefetched deliveries to the broker, for a waiting competitor, a move or the acknowledgement
 * timeout. That needs only the session lock, so it works while a listener is blocked. The consumer is then
 * <em>suspended</em>: it has no credit until its application asks for a message again. Guarded by the session lock.
 */
final class PrefetchReturner {
    /** The time that a waiting application gets to wake up and take a delivery. */
    private static final long WAKE_UP_MS = 10;

    private final FrameWriter writer;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final SessionConsumerSet consumers;
    private final ConsumerFlowControl flow;
    private final RequestsAwaitingResponse requests;
    private final AcknowledgementBatcher acknowledgements;

    PrefetchReturner(
            FrameWriter writer,
            SessionLock lock,
            SessionTransport transport,
            SessionConsumerSet consumers,
            ConsumerFlowControl flow,
            RequestsAwaitingResponse requests,
            AcknowledgementBatcher acknowledgements) {
        this.writer = writer;
        this.lock = lock;
        this.transport = transport;
        this.consumers = consumers;
        this.flow = flow;
        this.requests = requests;
        this.acknowledgements = acknowledgements;
    }

    /** Handles the broker's {@code Recall}. */
    void onRecall(ClientConsumer consumer, long deliveryId) {
        if (deliveryId == 0) {
            consumer.setUnreported(Demand.EMPTY);
            wake(consumer);
        } else if (consumer.postponedRecallId() != 0) {
            // The postponed recall takes this one's deliveries along, and stays unanswered until then.
            consumer.setPostponedRecallId(Math.max(consumer.postponedRecallId(), deliveryId));
            write(consumer, Demand.NONE);
        } else if (consumer.isAwaited() && consumer.deliveries().hasPrefetchedUpTo(deliveryId)) {
            // A recall arrives right behind a delivery that was long in transit. If that were returned at once, two
            // waiting consumers could take it from each other for ever.
            consumer.setPostponedRecallId(deliveryId);
            writer.schedule(() -> answerPostponed(consumer), WAKE_UP_MS);
        } else {
            answer(consumer, deliveryId);
        }
    }

    /** Event loop, without the lock. */
    private void answerPostponed(ClientConsumer consumer) {
        lock.lock();
        try {
            long deliveryId = consumer.postponedRecallId();
            consumer.setPostponedRecallId(0);
            if (deliveryId != 0) {
                answer(consumer, deliveryId);
            }
        } catch (Throwable e) {
            lock.scope().failIfUnchecked(e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private void answer(ClientConsumer consumer, long deliveryId) {
        if (consumer.isClaimed()) {
            consumer.setDeferredRecallId(deliveryId);
        } else {
            returnIfPrefetched(consumer, deliveryId);
        }
        write(consumer, Demand.NONE);
    }

    /** See {@link SessionReceiver#setClaimed}. */
    void setClaimed(ClientConsumer consumer, boolean isClaimed) {
        consumer.setClaimed(isClaimed);
        long deliveryId = consumer.deferredRecallId();
        if (!isClaimed && deliveryId != 0) {
            consumer.setDeferredRecallId(0);
            returnIfPrefetched(consumer, deliveryId);
        }
    }

    /** A rollback or a close that is under way returns the deliveries anyway. After a resume, the broker asks again. */
    private void returnIfPrefetched(ClientConsumer consumer, long deliveryId) {
        if (mayWrite(consumer) && !flow.isRecovering() && consumer.deliveries().hasPrefetchedUpTo(deliveryId)) {
            returnAll(consumer, ClientConsumer.Suspension.RECALLED);
        }
    }

    private boolean mayWrite(ClientConsumer consumer) {
        return consumer.isOpenOnLink()
                && !consumer.isClosing()
                && !requests.isSealed()
                && transport.protocolVersion() >= Protocol.PREFETCH_RECALL_VERSION;
    }

    void returnAll(ClientConsumer consumer, ClientConsumer.Suspension suspension) {
        // The broker needs the last acknowledgement to know which group is in work.
        acknowledgements.write();
        // Otherwise the broker would deliver the returned messages to this consumer again.
        suspend(consumer, suspension);
        consumers.returnPrefetched(consumer);
        // An application that is waiting for a message ends the suspension at once.
        wake(consumer);
    }

    private void wake(ClientConsumer consumer) {
        consumer.arrived();
        lock.signalArrival();
    }

    private void suspend(ClientConsumer consumer, ClientConsumer.Suspension suspension) {
        if (!consumer.isClosing()) {
            consumer.setSuspension(suspension);
            consumer.prefetch().revoke();
            long firstUnreceivedId = consumer.deliveries().nextId();
            consumer.deliveries().voidInTransit();
            writer.write(SessionRequestEncoder.suspendConsumer(
                    consumer.number(),
                    firstUnreceivedId,
                    consumer.deliveries().nextId(),
                    suspension == ClientConsumer.Suspension.RECALLED,
                    consumer.isWorkingOnGroup()));
        }
    }

    /** Ends a suspension, because the application asks for a message. */
    void onDemand(ClientConsumer consumer) {
        consumer.setWorkingOnGroup(false);
        if (consumer.isSuspended()) {
            consumer.setSuspension(ClientConsumer.Suspension.REFETCHING);
            flow.grant(consumer);
        }
    }

    /** Reports that the application has found no message, if the broker has asked for that or a poll follows. */
    void report(ClientConsumer consumer, Demand demand) {
        boolean isWanted =
                demand == Demand.POLLING || consumer.unreported() == Demand.EMPTY || consumer.unreported() == demand;
        if (isWanted && flow.mayDeliver(consumer) && !consumer.deliveries().hasPrefetched()) {
            consumer.setUnreported(demand == Demand.EMPTY ? Demand.WAITING : Demand.NONE);
            consumer.setReportedDemand(true);
            write(consumer, demand);
        }
    }

    /** See {@link SessionReceiver#withdrawDemand}. A suspect is delivered alone. */
    void withdrawDemand(ClientConsumer consumer) {
        if (consumer.hasReportedDemand()
                && consumer.deliveries().prefetchedCount() <= 1
                && mayWrite(consumer)
                && !flow.isRecovering()
                && !consumer.isSuspended()) {
            consumer.setReportedDemand(false);
            returnAll(consumer, ClientConsumer.Suspension.RECALLED);
        }
    }

    private void write(ClientConsumer consumer, Demand demand) {
        if (mayWrite(consumer)) {
            // The broker must not take finished messages for the cause of a crash, or keep their groups here.
            acknowledgements.write();
            writer.write(SessionRequestEncoder.reportDemand(
                    consumer.number(), demand, consumer.deliveries().nextId()));
        }
    }

    /** A broker that has restarted does not know of a timeout, and may have given the consumer an exclusive queue. */
    void onReopened(ClientConsumer consumer) {
        consumer.setPostponedRecallId(0);
        if (consumer.suspension() == ClientConsumer.Suspension.TIMED_OUT
                && transport.protocolVersion() >= Protocol.ACK_TIMEOUT_VERSION) {
            suspend(consumer, consumer.suspension());
        }
    }
}
