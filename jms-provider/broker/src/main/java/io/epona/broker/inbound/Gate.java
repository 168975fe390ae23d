package io.epona.broker.inbound;

import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.Peer;
import io.epona.broker.session.Connections;
import io.epona.broker.session.Service;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.Outlook;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Accepts client sockets, limits those still in the handshake, and gives each handler the shared collaborators. Event
 * loop only.
 */
public final class Gate {
    private final Service service;
    private final Connections connections;
    private final ClientRequests requests;
    private final Set<PeerHandler> halfOpen = new LinkedHashSet<>();
    private final NextSends nextSends;
    private final long runId = new SecureRandom().nextLong();

    public Gate(Service service, Connections connections, ClientRequests requests) {
        this.service = service;
        this.connections = connections;
        this.requests = requests;
        this.nextSends = new NextSends(service.state().destinations().targets());
    }

    Service service() {
        return service;
    }

    Connections connections() {
        return connections;
    }

    ClientRequests requests() {
        return requests;
    }

    /**
     * Returns the CPU cache prefetcher for incoming frames; null while there are too few destinations for it to help.
     */
    Outlook outlook() {
        return nextSends.isUseful() ? nextSends : null;
    }

    /** Returns a random id that distinguishes this run of the broker from others. */
    long runId() {
        return runId;
    }

    /** Accepts a socket and returns the handler for its frames. */
    public PeerHandler accept(Peer peer) {
        if (halfOpen.size() >= CoreSettings.MAX_HALF_OPEN) {
            halfOpen.iterator()
                    .next()
                    .fail(
                            ErrorCode.TOO_MANY_CONNECTIONS,
                            "too many connections without a Hello: limit=" + CoreSettings.MAX_HALF_OPEN);
        }
        PeerHandler handler = new PeerHandler(this, peer);
        halfOpen.add(handler);
        return handler;
    }

    /** Stops counting a socket as half-open, because its handshake completed or it closed. */
    void onIntroduced(PeerHandler handler) {
        halfOpen.remove(handler);
    }
}
