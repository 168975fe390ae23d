package io.epona.jms.receive;

import io.epona.jms.receive.ReturnCause.CreditEnd;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.Protocol;

/**
 * Returns a consumer's prefetched deliveries to the broker, for any {@linkplain ReturnCause cause}. That needs only the
 * session lock, so it works while a listener is blocked. Guarded by the session lock.
 */
final class PrefetchReturner {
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

    /**
     * Ends the credit, and then releases the deliveries. In the other order, the broker would send them again among
     * later ones that are still in transit. Does not block.
     */
    void returnAll(ClientConsumer consumer, ReturnCause cause) {
        boolean wasReturning = consumer.fetchState().isReturning();
        consumer.on(cause.event);
        if (cause.creditEnd == CreditEnd.SUSPEND) {
            // The broker needs the last acknowledgement to know which group is in work.
            acknowledgements.write();
            suspend(consumer);
        }
        if (cause.creditEnd != CreditEnd.LOOK) {
            release(consumer, cause);
        } else if (!wasReturning) {
            requests.begin(number -> SessionRequestEncoder.look(number, consumer.number(), true), () -> {
                consumer.on(consumer.deliveries().hasPrefetched() ? FetchEvent.RELEASED : FetchEvent.NOTHING_RELEASED);
                release(consumer, cause);
            });
        }
    }

    private void suspend(ClientConsumer consumer) {
        if (!consumer.isClosing()) {
            long firstUnreceivedId = consumer.deliveries().nextId();
            consumer.deliveries().voidInTransit();
            writer.write(SessionRequestEncoder.suspendConsumer(
                    consumer.number(),
                    firstUnreceivedId,
                    consumer.deliveries().nextId(),
                    consumer.fetchState() != FetchState.TIMED_OUT,
                    consumer.keptGroup() != 0 && transport.protocolVersion() < Protocol.KEEP_GROUP_VERSION));
        }
    }

    private void release(ClientConsumer consumer, ReturnCause cause) {
        if (cause.isCached) {
            flow.cache(consumer, consumer.deliveries().firstPrefetched(Protocol.MAX_CACHED_COUNT));
        }
        if (cause.creditEnd == CreditEnd.REQUEUE && !consumer.deliveries().isReordered()) {
            consumer.deliveries().dropPrefetched();
        } else {
            consumers.releasePrefetched(consumer);
        }
        if (consumer.fetchState().isSuspended()) {
            wake(consumer);
        }
    }

    /** Wakes an application that is waiting for a message, so that it asks for one again. */
    void wake(ClientConsumer consumer) {
        consumer.arrived();
        lock.signalArrival();
    }

    /** Lowers the session's {@link XaMessageGroupOrderGuard}, if only that blocks this consumer. */
    void returnIfGuarded(ClientConsumer asking) {
        if (consumers.orderGuard().isUp() && flow.isFlowing(asking)) {
            consumers.orderGuard().lower();
            for (ClientConsumer consumer : consumers.all()) {
                if (!consumer.isClosing()) {
                    returnAll(consumer, ReturnCause.GROUP_ORDER);
                }
            }
        }
    }

    /** A broker that has restarted does not know of a timeout, and may have given the consumer an exclusive queue. */
    void onReopened(ClientConsumer consumer) {
        if (consumer.fetchState() == FetchState.TIMED_OUT) {
            suspend(consumer);
        }
    }
}
