package io.epona.jms.receive;

import io.epona.jms.receive.ClientConsumer.Search;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.wire.Demand;

/** Responds to the broker's recalls, and reports the application's demand to it. Guarded by the session lock. */
final class RecallResponder {
    /** The time that a waiting application gets to wake up and take a delivery. */
    private static final long WAKE_UP_MS = 10;

    private final FrameWriter writer;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final PrefetchReturner returner;
    private final ConsumerFlowControl flow;
    private final RequestsAwaitingResponse requests;
    private final AcknowledgementBatcher acknowledgements;

    RecallResponder(
            FrameWriter writer,
            SessionLock lock,
            SessionTransport transport,
            PrefetchReturner returner,
            ConsumerFlowControl flow,
            RequestsAwaitingResponse requests,
            AcknowledgementBatcher acknowledgements) {
        this.writer = writer;
        this.lock = lock;
        this.transport = transport;
        this.returner = returner;
        this.flow = flow;
        this.requests = requests;
        this.acknowledgements = acknowledgements;
    }

    /** Handles the broker's {@code Recall}. */
    void onRecall(ClientConsumer consumer, long deliveryId) {
        if (deliveryId == 0) {
            consumer.setUnreported(Demand.EMPTY);
            returner.wake(consumer);
        } else if (consumer.hasReached(Search.BEGUN) && consumer.deliveries().hasPrefetchedUpTo(deliveryId)) {
            // A recall arrives right behind a delivery that was long in transit. If that were returned at once, two
            // waiting consumers could take it from each other for ever.
            RequestsAwaitingResponse.Request opening = consumer.openRequest();
            writer.schedule(() -> answerPostponed(consumer, deliveryId, opening), WAKE_UP_MS);
        } else {
            answer(consumer, deliveryId);
        }
    }

    /** Event loop, without the lock. */
    private void answerPostponed(ClientConsumer consumer, long deliveryId, RequestsAwaitingResponse.Request opening) {
        lock.lock();
        try {
            // A recall ends with its link.
            if (consumer.openRequest() == opening) {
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
            consumer.setDeferredRecallId(Math.max(consumer.deferredRecallId(), deliveryId));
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
            returner.returnAll(consumer, ReturnCause.RECALL);
        }
    }

    private boolean mayWrite(ClientConsumer consumer) {
        return consumer.isOpenOnLink() && !consumer.isClosing() && !requests.isSealed();
    }

    /** Reports that the application has found no message, if the broker has asked for that or a poll follows. */
    void report(ClientConsumer consumer, Demand demand) {
        boolean isWanted =
                demand == Demand.POLLING || consumer.unreported() == Demand.EMPTY || consumer.unreported() == demand;
        if (isWanted && flow.mayDeliver(consumer) && !consumer.deliveries().hasPrefetched()) {
            consumer.setUnreported(demand == Demand.EMPTY ? Demand.WAITING : Demand.NONE);
            if (demand == Demand.WAITING && !consumer.hasReached(Search.WAITING)) {
                consumer.on(FetchEvent.WAIT);
            }
            consumer.reach(demand == Demand.WAITING ? Search.WAITING : Search.REPORTED);
            write(consumer, demand);
        }
    }

    /** Repeats a report that the end of a poll has erased, so that the broker recalls messages without another poll. */
    void onCaughtUp(ClientConsumer consumer) {
        if (consumer.hasReached(Search.WAITING)) {
            consumer.setUnreported(Demand.WAITING);
            report(consumer, Demand.WAITING);
        }
    }

    /** See {@link SessionReceiver#withdrawDemand}. A suspect is delivered alone. */
    void withdrawDemand(ClientConsumer consumer) {
        if (consumer.hasReached(Search.REPORTED)
                && consumer.deliveries().prefetchedCount() <= 1
                && mayWrite(consumer)
                && !flow.isRecovering()
                && !consumer.fetchState().isSuspended()) {
            consumer.endSearch();
            returner.returnAll(consumer, ReturnCause.RECALL);
        }
    }

    private void write(ClientConsumer consumer, Demand demand) {
        if (mayWrite(consumer)) {
            // The broker must not take finished messages for the cause of a crash, or keep their groups here.
            acknowledgements.write();
            OutgoingFrame report = SessionRequestEncoder.reportDemand(
                    consumer.number(), demand, consumer.deliveries().nextId());
            if (demand == Demand.POLLING) {
                // The poll follows and takes the report along, without waking the event loop.
                writer.writeDeferred(report);
            } else {
                writer.write(report);
            }
        }
    }
}
