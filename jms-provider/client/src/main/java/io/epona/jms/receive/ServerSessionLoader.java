package io.epona.jms.receive;

import io.epona.jms.session.ClientFrameWriter;
import io.epona.jms.session.ClientSessionLock;
import io.epona.jms.session.RequestsAwaitingResponse;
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
    private final ClientFrameWriter writer;
    private final ClientSessionLock monitor;
    private final SessionTransport link;
    private final RequestsAwaitingResponse requests;
    private final ClientSessionReceiver receiving;
    private final ConsumerFlowControl flow;

    public ServerSessionLoader(
            ClientFrameWriter writer,
            ClientSessionLock monitor,
            SessionTransport link,
            RequestsAwaitingResponse requests,
            ClientSessionReceiver receiving,
            ConsumerFlowControl flow) {
        this.writer = writer;
        this.monitor = monitor;
        this.link = link;
        this.requests = requests;
        this.receiving = receiving;
        this.flow = flow;
    }

    /** Whether there are messages to load now. Lock held. */
    public boolean isDue(ClientConsumer source) {
        assert monitor.isHeld();
        if (!monitor.isLinked() || !flow.mayDeliver(source)) {
            return false;
        } else if (!source.deliveries().hasPrefetched()) {
            source.prefetch().requestOne(source.number(), writer);
            return false;
        }
        return true;
    }

    /** Like {@link #isDue}, but takes the lock. */
    public boolean isDueNow(ClientConsumer source) {
        monitor.lock();
        try {
            return isDue(source);
        } finally {
            monitor.unlock();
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
    public boolean load(
            ClientConsumer source, ClientSessionReceiver target, int limit, Consumer<ClientConsumer> onLoaded)
            throws JMSException {
        monitor.lock();
        try {
            int number = link.nextConsumer();
            ServerSessionTransferRequest load = new ServerSessionTransferRequest(
                    source, target.session(), number, Math.min(limit, Protocol.MAX_GROUP_COUNT));
            load.askWith(requests.begin(
                    id -> SessionRequestEncoder.load(id, load), () -> onAnswered(load, target, onLoaded)));
            monitor.awaitUninterruptibly(
                    load.request()::isComplete, ClientSessionLock.Wait.unlimited("load a server session"));
            load.request().throwIfRejected();
            return !load.chosen().isEmpty();
        } finally {
            monitor.unlock();
        }
    }

    /**
     * Runs in the same event loop task as the response, so that a resume sees the deliveries in exactly one session.
     */
    private void onAnswered(
            ServerSessionTransferRequest load, ClientSessionReceiver target, Consumer<ClientConsumer> onLoaded) {
        List<InboundDelivery> moved = load.chosen();
        if (load.request().rejection() == null && !moved.isEmpty()) {
            receiving.moveAway(load.source(), moved);
            target.adoptLoad(load, onLoaded);
        }
    }
}
