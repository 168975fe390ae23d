package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import jakarta.jms.JMSException;

/**
 * Keeps a prefetch of 0 or 1 across shards. A consumer asks all shards for a message, takes the first, and returns the
 * others. It asks a shard to which it has returned one first the next time, or a slower shard would never get its turn.
 * Guarded by the session lock.
 */
public final class SurplusReturner {
    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionConsumerSet consumers;
    private final ConsumerFlowControl flow;
    private final RequestsAwaitingResponse requests;

    SurplusReturner(
            FrameWriter writer,
            SessionLink link,
            SessionConsumerSet consumers,
            ConsumerFlowControl flow,
            RequestsAwaitingResponse requests) {
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.consumers = consumers;
        this.flow = flow;
        this.requests = requests;
    }

    private boolean canFetch(ClientConsumer consumer) {
        return consumer.prefetch().isOnDemand() && link.allows(LinkCall.POLL) && flow.mayDeliver(consumer);
    }

    /**
     * Revokes the credit and returns what it has fetched, because the application has got a message from another shard.
     */
    public void returnSurplus(ClientConsumer consumer) {
        if (canFetch(consumer)
                && consumer.prefetch().isRequested()
                && consumer.surplus() != ClientConsumer.Surplus.RETURNING) {
            look(consumer, ClientConsumer.Surplus.RETURNING, () -> {
                consumer.setSurplus(
                        consumer.deliveries().hasPrefetched()
                                ? ClientConsumer.Surplus.RETURNED
                                : ClientConsumer.Surplus.NONE);
                consumers.returnPrefetched(consumer);
                consumer.prefetch().onEnded();
            });
        }
    }

    /** Asks again for a message that was returned. The other shards must not be asked while this returns true. */
    public boolean fetchReturned(ClientConsumer consumer) {
        if (!canFetch(consumer)) {
            return false;
        } else if (consumer.surplus() == ClientConsumer.Surplus.RETURNED) {
            fetch(consumer);
            look(consumer, ClientConsumer.Surplus.FETCHING, () -> {
                if (consumer.surplus() == ClientConsumer.Surplus.FETCHING) {
                    consumer.setSurplus(ClientConsumer.Surplus.NONE);
                }
            });
        }
        return consumer.surplus() == ClientConsumer.Surplus.FETCHING;
    }

    /**
     * Asks for a message. Waits for a return in progress first, which would revoke the credit or take the message away.
     */
    public void fetchNow(ClientConsumer consumer) throws JMSException {
        link.awaitUninterruptibly(
                () -> consumer.surplus() != ClientConsumer.Surplus.RETURNING,
                link.requestWait(LinkCall.POLL, "return a message"));
        if (canFetch(consumer)) {
            fetch(consumer);
        }
    }

    private void fetch(ClientConsumer consumer) {
        consumer.prefetch().requestOne(consumer.number(), writer);
    }

    private void look(ClientConsumer consumer, ClientConsumer.Surplus state, Runnable onResponse) {
        consumer.setSurplus(state);
        requests.begin(
                number -> SessionRequestEncoder.look(
                        number, consumer.number(), state == ClientConsumer.Surplus.RETURNING),
                () -> {
                    onResponse.run();
                    consumer.arrived();
                    lock.signalArrival();
                });
    }
}
