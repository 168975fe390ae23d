package io.epona.broker.session;

import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/**
 * Moves deliveries from a consumer to another session of the same connection, which then settles them. This is how a
 * JMS {@code ConnectionConsumer} loads messages into server sessions.
 */
public final class ServerSessionTransferHandler {
    private final ResponseSender responses;

    public ServerSessionTransferHandler(ResponseSender responses) {
        this.responses = responses;
    }

    /** Moves the deliveries from the source consumer to the consumer with the given number in the given session. */
    public void load(
            BrokerConnection connection,
            long request,
            int session,
            int number,
            int sourceNumber,
            LongArrayList deliveryIds) {
        BrokerConsumer source = connection.consumers().find(sourceNumber);
        BrokerConsumer loaded;
        try {
            loaded = source == null ? null : connection.consumers().findOrAddLoaded(session, number, source);
        } catch (RequestRejectedException e) {
            responses.reject(connection, request, e);
            return;
        }
        if (loaded == null) {
            String what = "cannot load deliveries, session or consumer is not available: session=" + session
                    + " consumer=" + number;
            responses.reject(connection, request, ErrorCode.CLOSED, what);
            return;
        }
        // A client that missed the response resends the request, with the deliveries that it has now.
        loaded.requeueAll(RedeliveryCause.UNSEEN);
        loaded.reopen(1);
        loaded.load(source, deliveryIds);
        connection.consumers().removeIfSettled(loaded);
        responses.doneAfterRollback(connection, session, request);
    }
}
