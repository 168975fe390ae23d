package io.epona.jms.receive;

import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionRequests;
import jakarta.jms.JMSException;

/** Takes a session past its {@link GroupFence}: its consumers return what they have prefetched, and fetch again. Session's lock. */
final class Refetch {
    private final SessionContext context;
    private final Consumers consumers;
    private final ConsumerFlow flow;
    private final SessionRequests requests;
    private final GroupFence fence;

    Refetch(SessionContext context, Consumers consumers, ConsumerFlow flow, SessionRequests requests) {
        this.context = context;
        this.consumers = consumers;
        this.flow = flow;
        this.requests = requests;
        this.fence = consumers.fence();
    }

    /**
     * Begins if only the fence keeps a consumer from showing messages; does not block. Credit ends first: otherwise the broker
     * would send the returned messages again among later ones that are still on their way.
     */
    void beginIfFenced(ClientConsumer asking) {
        if (!fence.isUp() || fence.isDraining() || !flow.isFlowing(asking)) {
            return;
        }
        fence.lower();
        for (ClientConsumer consumer : consumers.all()) {
            if (!consumer.isClosing()) {
                fence.beginDrain();
                consumer.prefetch().revoke();
                requests.begin(number -> Frames.look(number, consumer.number(), true), () -> onDrained(consumer));
            }
        }
    }

    private void onDrained(ClientConsumer consumer) {
        consumers.giveBackWaiting(consumer);
        fence.endDrain();
        if (!fence.isDraining()) {
            for (ClientConsumer each : consumers.all()) {
                flow.grant(each);
                each.arrived();
            }
            context.monitor().signalArrival();
        }
    }

    /** Blocks until a refetch that is under way has ended, as long as there is a link; returns whether there was one. */
    boolean await() throws JMSException {
        if (!fence.isDraining()) {
            return false;
        }
        context.monitor()
                .awaitUninterruptibly(
                        () -> !fence.isDraining()
                                || !context.phase().isLinked()
                                || context.monitor().isOver(),
                        context.answer("return prefetched messages"));
        return true;
    }
}
