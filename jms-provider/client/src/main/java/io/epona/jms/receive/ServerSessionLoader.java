package io.epona.jms.receive;

import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.Protocol;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Moves the prefetched deliveries of a connection consumer to server sessions of the same connection, which deliver and
 * settle them. Any thread.
 *
 * <p>Lock order: this session's monitor first and then, on the event loop, the target's.
 */
public final class ServerSessionLoader {
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final RequestsAwaitingResponse requests;
    private final SessionReceiver receiving;
    private final ConsumerFlowControl flow;

    public ServerSessionLoader(
            SessionLink link,
            SessionTransport transport,
            RequestsAwaitingResponse requests,
            SessionReceiver receiving,
            ConsumerFlowControl flow) {
        this.link = link;
        this.lock = link.lock();
        this.transport = transport;
        this.requests = requests;
        this.receiving = receiving;
        this.flow = flow;
    }

    /** Whether there are messages to load now. Lock held. */
    public boolean isDue(ClientConsumer source) {
        assert lock.isHeld();
        receiving.onDemand(source);
        if (!link.allows(LinkCall.POLL) || !flow.mayDeliver(source)) {
            return false;
        } else if (!source.deliveries().hasPrefetched()) {
            flow.request(source);
            receiving.onWaiting(source);
            return false;
        }
        return true;
    }

    /** Like {@link #isDue}, but takes the lock. */
    public boolean isDueNow(ClientConsumer source) {
        lock.lock();
        try {
            return isDue(source);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Loads prefetched messages into another session. Blocks, through outages too, until the broker has moved them or
     * the connection fails.
     *
     * @param limit the maximum number of messages
     * @param onLoaded receives them, with the target's lock held; not called if there are none
     * @return whether any were loaded
     */
    public boolean load(ClientConsumer source, SessionReceiver target, int limit, Consumer<ClientConsumer> onLoaded)
            throws JMSException {
        lock.lock();
        try {
            int number = transport.nextConsumer();
            ServerSessionTransferRequest request = new ServerSessionTransferRequest(
                    source, target.session(), number, Math.min(limit, Protocol.MAX_GROUP_COUNT));
            request.askWith(requests.begin(
                    id -> SessionRequestEncoder.load(id, request), () -> onResponse(request, target, onLoaded)));
            link.awaitUninterruptibly(
                    request.request()::isComplete, SessionLink.Wait.unlimited("load a server session"));
            request.request().throwIfRejected();
            return !request.chosen().isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs in the same event loop task as the response, so that a resume sees the deliveries in exactly one session.
     */
    private void onResponse(
            ServerSessionTransferRequest request, SessionReceiver target, Consumer<ClientConsumer> onLoaded) {
        List<InboundDelivery> moved = request.chosen();
        if (request.request().rejection() == null && !moved.isEmpty()) {
            receiving.moveAway(request.source(), moved);
            target.adoptLoad(request, onLoaded);
        }
    }
}
