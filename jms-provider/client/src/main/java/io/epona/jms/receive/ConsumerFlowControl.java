package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.Protocol;
import java.util.List;

/**
 * Decides when the consumers of a session get credit, and when they may deliver to the application. Guarded by the
 * session lock.
 */
public final class ConsumerFlowControl {
    /** Above this many unconfirmed acknowledgements no credit is granted, since a resume must list them all. */
    private static final int UNCONFIRMED_LIMIT = Protocol.MAX_IN_FLIGHT / 2;

    private final FrameWriter writer;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final XaMessageGroupOrderGuard orderGuard;

    private boolean isStarted;
    private boolean isRecovering;

    /** The request of the latest recovery, or of an earlier one that is in doubt; null before the first. */
    private RequestsAwaitingResponse.Request recovery;

    public ConsumerFlowControl(
            FrameWriter writer, SessionLock lock, SessionTransport transport, XaMessageGroupOrderGuard orderGuard) {
        this.orderGuard = orderGuard;
        this.writer = writer;
        this.lock = lock;
        this.transport = transport;
    }

    void setStarted(boolean started) {
        isStarted = started;
    }

    boolean isStarted() {
        return isStarted;
    }

    /** Deliveries that arrive during recovery are dropped; the broker redelivers them. */
    void setRecovering(boolean recovering) {
        isRecovering = recovering;
    }

    void onRecoveryRequested(RequestsAwaitingResponse.Request request) {
        recovery = isRecoveryInDoubt() ? recovery : request;
    }

    boolean isRecoveryInDoubt() {
        return recovery != null && recovery.isInDoubt();
    }

    boolean isRecovering() {
        return isRecovering;
    }

    public boolean mayDeliver(ClientConsumer consumer) {
        return isFlowing(consumer) && !orderGuard.isUp() && consumer.fetchState() != FetchState.WITHHOLDING;
    }

    /** Like {@link #mayDeliver}, but ignores the group guard. */
    boolean isFlowing(ClientConsumer consumer) {
        return isStarted && !isRecovering && consumer.isOpenOnLink() && !consumer.isClosing();
    }

    boolean mayDeliverLoaded(ClientConsumer consumer) {
        return isStarted && !isRecovering && consumer.isOpenOnLink();
    }

    /** Asks for one message ahead of the response to the consumer's open request, so that both arrive together. */
    void grantSingle(ClientConsumer consumer) {
        if (isStarted
                && !isRecovering
                && !orderGuard.isUp()
                && !consumer.prefetch().isNone()) {
            consumer.on(FetchEvent.GRANT);
            consumer.prefetch().grantSingle(consumer.number(), writer);
        }
    }

    /** Grants full credit to a {@linkplain FetchState#STOPPED stopped} consumer, if nothing stops it any longer. */
    void grant(ClientConsumer consumer) {
        if (consumer.fetchState() == FetchState.STOPPED && isFlowing(consumer)) {
            grantAll(consumer, false);
        }
    }

    /** Gives a consumer that prefetches its whole window, because the application is ready for a message. */
    void onDemand(ClientConsumer consumer) {
        if (!mayDeliver(consumer)) {
            return;
        }
        if (consumer.fetchState().isSuspended() && !consumer.prefetch().isOnDemand()) {
            grantAll(consumer, false);
        } else if (consumer.prefetch().endSingle()) {
            startFetch(consumer);
            replenish(consumer);
        }
    }

    /** Makes sure that the broker may send a message, unless that would overtake one that is being returned. */
    void request(ClientConsumer consumer) {
        if (consumer.fetchState().hasCredit()) {
            consumer.prefetch().requestOne(consumer.number(), writer);
        } else if (!consumer.fetchState().isReturning()) {
            grantAll(consumer, consumer.prefetch().isOnDemand());
        }
    }

    private void grantAll(ClientConsumer consumer, boolean isRequest) {
        consumer.on(FetchEvent.GRANT);
        startFetch(consumer);
        consumer.prefetch().grantAll(consumer, writer, isRequest);
    }

    /** See {@link PrefetchCredit#replenish}. */
    void replenish(ClientConsumer consumer) {
        if (consumer.fetchState().hasCredit() && consumer.deliveries().unconfirmedCount() <= UNCONFIRMED_LIMIT) {
            consumer.prefetch().replenish(consumer.number(), writer, lock);
        }
    }

    /** See {@link PrefetchCredit#reportStarved}. */
    void reportStarved(ClientConsumer consumer) {
        if (consumer.fetchState().hasCredit()) {
            consumer.prefetch().reportStarved(consumer, writer);
        }
    }

    /** Asks for a slow start and lists the cached messages, if either is due. Call this before a window is granted. */
    private void startFetch(ClientConsumer consumer) {
        PrefetchCredit credit = consumer.prefetch();
        ConsumerDeliveryTracker deliveries = consumer.deliveries();
        // A connection consumer needs enough messages for whole loads.
        int ration = consumer.spec().isLoading() ? 0 : credit.slowStart().take(consumer.hasListener());
        if (ration > 0 || deliveries.cache().hasUnlisted()) {
            long[] cached = deliveries.cache().list(credit.maxBytes());
            writer.write(SessionRequestEncoder.startFetch(consumer.number(), ration, deliveries.nextId(), cached));
        }
    }

    /** Caches deliveries that the application has not received, and that are returned and then fetched again. */
    void cache(ClientConsumer consumer, List<InboundDelivery> returned) {
        if (consumer.isOpenOnLink() && !consumer.isClosing()) {
            consumer.deliveries().cache().addAll(returned);
        }
    }
}
