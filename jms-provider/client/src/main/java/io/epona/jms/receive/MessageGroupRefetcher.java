package io.epona.jms.receive;

import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import jakarta.jms.JMSException;

/**
 * Clears a session's {@link XaMessageGroupOrderGuard}: its consumers return their prefetched messages and fetch again.
 * Guarded by the session lock.
 */
final class MessageGroupRefetcher {
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionConsumerSet consumers;
    private final ConsumerFlowControl flow;
    private final RequestsAwaitingResponse requests;
    private final XaMessageGroupOrderGuard orderGuard;

    MessageGroupRefetcher(
            SessionLink link,
            SessionConsumerSet consumers,
            ConsumerFlowControl flow,
            RequestsAwaitingResponse requests) {
        this.link = link;
        this.lock = link.lock();
        this.consumers = consumers;
        this.flow = flow;
        this.requests = requests;
        this.orderGuard = consumers.orderGuard();
    }

    /**
     * Starts a refetch if only the guard blocks the consumer; does not block. Credit is revoked first, or the broker
     * would resend the returned messages among later ones that are still in transit.
     */
    void beginIfGuarded(ClientConsumer asking) {
        if (!orderGuard.isUp() || orderGuard.isDraining() || !flow.isFlowing(asking)) {
            return;
        }
        orderGuard.lower();
        for (ClientConsumer consumer : consumers.all()) {
            if (!consumer.isClosing()) {
                orderGuard.beginDrain();
                consumer.prefetch().revoke();
                requests.begin(
                        number -> SessionRequestEncoder.look(number, consumer.number(), true),
                        () -> onDrained(consumer));
            }
        }
    }

    private void onDrained(ClientConsumer consumer) {
        flow.cachePrefetched(consumer);
        consumers.returnPrefetched(consumer);
        orderGuard.endDrain();
        if (!orderGuard.isDraining()) {
            for (ClientConsumer each : consumers.all()) {
                flow.grant(each);
                each.arrived();
            }
            lock.signalArrival();
        }
    }

    /** Blocks until a running refetch ends or the link is lost; returns whether one was running. */
    boolean await() throws JMSException {
        if (!orderGuard.isDraining()) {
            return false;
        }
        link.awaitUninterruptibly(
                () -> !orderGuard.isDraining(), link.requestWait(LinkCall.POLL, "return prefetched messages"));
        return true;
    }
}
