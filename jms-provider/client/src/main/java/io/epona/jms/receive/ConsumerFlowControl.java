package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.protocol.Protocol;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when the consumers of a session get credit, and when they may deliver to the application. Guarded by the
 * session lock.
 */
public final class ConsumerFlowControl {
    private final FrameWriter writer;
    private final SessionTransport transport;
    /** Consumers that get no credit until the connection starts, since nobody would consume what they prefetch. */
    private final List<ClientConsumer> waiting = new ArrayList<>();

    private final XaMessageGroupOrderGuard orderGuard;

    private boolean isStarted;
    private boolean isRecovering;

    /** The request of the latest recovery, or of an earlier one that is in doubt; null before the first. */
    private RequestsAwaitingResponse.Request recovery;

    public ConsumerFlowControl(FrameWriter writer, SessionTransport transport, XaMessageGroupOrderGuard orderGuard) {
        this.orderGuard = orderGuard;
        this.writer = writer;
        this.transport = transport;
    }

    void setStarted(boolean started) {
        isStarted = started;
        if (started) {
            waiting.forEach(this::grant);
            waiting.clear();
        }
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
        return isFlowing(consumer) && !orderGuard.isUp();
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
            consumer.prefetch().grantSingle(consumer.number(), writer);
        }
    }

    /** Grants full credit to a consumer that has none. */
    void grant(ClientConsumer consumer) {
        if (!isStarted) {
            waiting.removeIf(other -> other == consumer || other.isClosing());
            waiting.add(consumer);
        } else if (isFlowing(consumer) && !orderGuard.isDraining() && !consumer.isSuspended()) {
            startFetch(consumer);
            consumer.prefetch().grantAll(consumer, writer);
        }
    }

    /** Asks for a slow start and lists the cached messages, if either is due. Call this before a window is granted. */
    void startFetch(ClientConsumer consumer) {
        if (transport.protocolVersion() < Protocol.START_FETCH_VERSION) {
            return;
        }
        PrefetchCredit credit = consumer.prefetch();
        ConsumerDeliveryTracker deliveries = consumer.deliveries();
        // A connection consumer needs enough messages for whole loads.
        int ration = consumer.spec().isLoading() ? 0 : credit.slowStart().take();
        if (ration > 0 || deliveries.cache().hasUnlisted()) {
            long[] cached = deliveries.cache().list(credit.maxBytes());
            writer.write(SessionRequestEncoder.startFetch(consumer.number(), ration, deliveries.nextId(), cached));
        }
    }

    /** Caches the prefetched messages, which are about to be returned and then fetched again by {@link #grant}. */
    void cachePrefetched(ClientConsumer consumer) {
        cache(consumer, consumer.deliveries().firstPrefetched(Protocol.MAX_CACHED_COUNT));
    }

    /** Like {@link #cachePrefetched}, for any deliveries that the application has not received. */
    void cache(ClientConsumer consumer, List<InboundDelivery> returned) {
        if (consumer.isOpenOnLink()
                && !consumer.isClosing()
                && transport.protocolVersion() >= Protocol.START_FETCH_VERSION) {
            consumer.deliveries().cache().addAll(returned);
        }
    }
}
