package io.epona.jms.receive;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.wire.Demand;
import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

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
     * Before {@code receiveNoWait} returns null, polls the broker for messages that may not have arrived yet.
     * Blocks for a round trip, as long as the broker is connected and responsive.
     */
    public void poll(ClientConsumer consumer) throws JMSException {
        if (consumer.fetchState().isReturning()) {
            link.awaitUninterruptibly(
                    () -> !consumer.fetchState().isReturning(),
                    link.requestWait(LinkCall.POLL, "return prefetched messages"));
        }
        if (!mayPoll(consumer) || consumer.deliveries().hasPrefetched()) {
            return;
        }
        RequestsAwaitingResponse.Request request = beginPoll(consumer);
        CloseDeadline deadline = transport.closeDeadline();
        if (link.awaitResponse(LinkCall.POLL, request::isComplete, deadline)) {
            return;
        } else if (deadline.hasRequestTimedOut()) {
            // The broker is connected but does not respond, like a deposed leader. Returning null would wrongly say
            // that the queue is empty.
            throw JmsExceptionFactory.of(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "no response in time: poll for messages waitedMs=" + deadline.elapsedMs());
        }
        WaitTimeouts.warn("lookForMessages", deadline.elapsedMs());
    }

    /**
     * Like {@link #poll}, for a receive that must not return much later than its timeout. It waits for a second at
     * most, since the response may wait for the broker's disk, and is not repeated after it has found nothing.
     *
     * @param startNs when that second has begun. A receive that one shard has delayed polls no other
     * @param isCancelled whether a close has ended the receive
     */
    public void pollBriefly(ClientConsumer consumer, long startNs, BooleanSupplier isCancelled)
            throws InterruptedException {
        long endNs = startNs + TimeUnit.MILLISECONDS.toNanos(SessionLink.SILENCE_MS);
        if (consumer.fetchState() == FetchState.CAUGHT_UP
                || consumer.fetchState() == FetchState.POLLING
                || link.lock().nowNs() - endNs >= 0) {
            return;
        }
        link.awaitUnlessSilent(
                () -> isCancelled.getAsBoolean() || !consumer.fetchState().isReturning(), endNs);
        if (mayPoll(consumer) && !consumer.deliveries().hasPrefetched()) {
            RequestsAwaitingResponse.Request request = beginPoll(consumer);
            // Without prefetch, the response also ends the credit, which must precede the next receive's.
            boolean endsAtDelivery = !consumer.prefetch().isNone();
            link.awaitUnlessSilent(
                    () -> isCancelled.getAsBoolean()
                            || request.isComplete()
                            || endsAtDelivery && consumer.deliveries().hasPrefetched(),
                    endNs);
        }
    }

    private RequestsAwaitingResponse.Request beginPoll(ClientConsumer consumer) {
        flow.request(consumer);
        flow.reportStarved(consumer);
        recalls.report(consumer, Demand.POLLING);
        return look(consumer, FetchEvent.POLL, consumer.prefetch().isNone());
    }

    private boolean mayPoll(ClientConsumer consumer) {
        return flow.mayDeliver(consumer) && !consumer.fetchState().isReturning() && link.allows(LinkCall.POLL);
    }

    private RequestsAwaitingResponse.Request look(ClientConsumer consumer, FetchEvent event, boolean endsCredit) {
        consumer.on(event);
        long nextId = consumer.deliveries().nextId();
        return requests.beginAtOnce(number -> SessionRequestEncoder.look(number, consumer.number(), endsCredit), () -> {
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
