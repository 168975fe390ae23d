package io.epona.jms.receive;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.wire.Demand;
import jakarta.jms.JMSException;

/**
 * Finds out whether a broker has a message for a consumer whose buffer is empty. Guarded by the session lock.
 *
 * <p>With a prefetch of 0 or 1, a consumer asks all shards for a message, takes the first, and returns the others. It
 * asks a shard to which it has returned one first the next time, or a slower shard would never get its turn.
 */
public final class BrokerPoller {
    private final SessionLink link;
    private final SessionTransport transport;
    private final ConsumerFlowControl flow;
    private final RequestsAwaitingResponse requests;
    private final PrefetchReturner returner;
    private final RecallResponder recalls;

    BrokerPoller(
            SessionLink link,
            SessionTransport transport,
            ConsumerFlowControl flow,
            RequestsAwaitingResponse requests,
            PrefetchReturner returner,
            RecallResponder recalls) {
        this.link = link;
        this.transport = transport;
        this.flow = flow;
        this.requests = requests;
        this.returner = returner;
        this.recalls = recalls;
    }

    /**
     * Before a receive returns null, polls the broker for messages that may not have arrived yet. Blocks for a round
     * trip, as long as the broker is connected and responsive.
     *
     * @param hasNotWaited whether the receive had no timeout to wait for, as in {@code receiveNoWait}. Any other does
     *     not repeat a poll that has found nothing, and waits only for the first delivery
     */
    public void poll(ClientConsumer consumer, boolean hasNotWaited) throws JMSException {
        if (consumer.fetchState().isReturning()) {
            link.awaitUninterruptibly(
                    () -> !consumer.fetchState().isReturning(),
                    link.requestWait(LinkCall.POLL, "return prefetched messages"));
        }
        if (!mayPoll(consumer) || consumer.deliveries().hasPrefetched()) {
            return;
        }
        flow.request(consumer);
        boolean endsCredit = consumer.prefetch().isNone();
        boolean needsResponse = hasNotWaited || endsCredit;
        if (!needsResponse
                && consumer.fetchState() != FetchState.FETCHING
                && consumer.fetchState() != FetchState.REFETCHING) {
            return;
        }
        flow.reportStarved(consumer);
        recalls.report(consumer, Demand.POLLING);
        RequestsAwaitingResponse.Request request = look(consumer, FetchEvent.POLL, endsCredit);
        CloseDeadline deadline = transport.closeDeadline();
        if (link.awaitResponse(
                LinkCall.POLL,
                () -> request.isComplete()
                        || !needsResponse && consumer.deliveries().hasPrefetched(),
                deadline)) {
            return;
        } else if (needsResponse && deadline.hasRequestTimedOut()) {
            // The broker is connected but does not respond, like a deposed leader. Returning null would wrongly say
            // that the queue is empty.
            throw JmsExceptionFactory.of(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "no response in time: poll for messages waitedMs=" + deadline.elapsedMs());
        }
        WaitTimeouts.warn("lookForMessages", deadline.elapsedMs());
    }

    private boolean mayPoll(ClientConsumer consumer) {
        return flow.mayDeliver(consumer)
                && !consumer.fetchState().isReturning()
                && link.allows(LinkCall.POLL)
                && transport.protocolVersion() >= Protocol.HOLD_VERSION;
    }

    private RequestsAwaitingResponse.Request look(ClientConsumer consumer, FetchEvent event, boolean endsCredit) {
        consumer.on(event);
        long nextId = consumer.deliveries().nextId();
        return requests.begin(number -> SessionRequestEncoder.look(number, consumer.number(), endsCredit), () -> {
            if (endsCredit) {
                consumer.on(FetchEvent.CREDIT_ENDED);
            } else if (consumer.deliveries().nextId() == nextId) {
                consumer.on(FetchEvent.NOTHING_FOUND);
            }
            if (consumer.fetchState() == FetchState.CAUGHT_UP) {
                recalls.onCaughtUp(consumer);
            }
            // An application that is waiting by now may have to grant new credit, or to ask the other shards.
            returner.wake(consumer);
        });
    }

    /** Returns what was requested on demand, because the application has got a message from another shard. */
    public void returnSurplus(ClientConsumer consumer) {
        if (consumer.prefetch().isRequested() && consumer.fetchState().hasCredit() && mayPoll(consumer)) {
            returner.returnAll(consumer, ReturnCause.SURPLUS);
        }
    }

    /** Asks again for a message that was returned. The other shards must not be asked while this returns true. */
    public boolean fetchReturned(ClientConsumer consumer) {
        if (consumer.fetchState() == FetchState.RETURNED && mayPoll(consumer)) {
            flow.request(consumer);
            look(consumer, FetchEvent.REFETCH, false);
        }
        return consumer.fetchState() == FetchState.REFETCHING;
    }
}
