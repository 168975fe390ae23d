package io.epona.jms.receive;

import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.jms.session.SessionRequests;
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
public final class Loading {
    private final SessionContext context;
    private final SessionMonitor monitor;
    private final SessionLink link;
    private final SessionRequests requests;
    private final Receiving receiving;
    private final ConsumerFlow flow;

    public Loading(
            SessionContext context,
            SessionLink link,
            SessionRequests requests,
            Receiving receiving,
            ConsumerFlow flow) {
        this.context = context;
        this.monitor = context.monitor();
        this.link = link;
        this.requests = requests;
        this.receiving = receiving;
        this.flow = flow;
    }

    /** Whether there are messages to load now. Lock held. */
    public boolean isDue(ClientConsumer source) {
        assert monitor.isHeld();
        if (!context.phase().isLinked() || !flow.mayShow(source)) {
            return false;
        } else if (!source.deliveries().hasWaiting()) {
            source.prefetch().ask(source.number(), context.writer());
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
    public boolean load(ClientConsumer source, Receiving target, int limit, Consumer<ClientConsumer> onLoaded)
            throws JMSException {
        monitor.lock();
        try {
            int number = link.nextConsumer();
            Load load = new Load(source, target.session(), number, Math.min(limit, Protocol.MAX_GROUP_COUNT));
            load.askWith(requests.begin(id -> Frames.load(id, load), () -> onAnswered(load, target, onLoaded)));
            monitor.awaitUninterruptibly(
                    load.request()::isAnswered, SessionMonitor.Wait.unlimited("load a server session"));
            load.request().throwIfRefused();
            return !load.chosen().isEmpty();
        } finally {
            monitor.unlock();
        }
    }

    /**
     * Runs in the same event loop task as the response, so that a resume sees the deliveries in exactly one session.
     */
    private void onAnswered(Load load, Receiving target, Consumer<ClientConsumer> onLoaded) {
        List<Delivery> moved = load.chosen();
        if (load.request().refusal() == null && !moved.isEmpty()) {
            receiving.moveAway(load.source(), moved);
            target.take(load, onLoaded);
        }
    }
}
