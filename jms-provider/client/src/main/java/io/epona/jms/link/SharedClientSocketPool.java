package io.epona.jms.link;

import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The open links by endpoint, so that a new connection can share one of their sockets. The frames of many connections
 * then take one write and one read. Event loop only.
 */
final class SharedClientSocketPool {
    private final Map<SocketKey, Deque<FrameLink>> links = new HashMap<>();

    /**
     * An endpoint; sockets with equal endpoints are interchangeable.
     *
     * @param tls the key and trust material; null without TLS
     * @param host the name that the certificate was verified against; null without TLS
     */
    record SocketKey(InetSocketAddress address, ClientTls tls, String host) {}

    /** Registers a link whose handshake has completed with a broker that supports socket sharing. */
    void add(SocketKey key, FrameLink link) {
        links.computeIfAbsent(key, unused -> new ArrayDeque<>()).push(link);
    }

    void remove(FrameLink link) {
        links.values().removeIf(ofPlace -> ofPlace.remove(link) && ofPlace.isEmpty());
    }

    /**
     * Opens a link on the most recently registered socket.
     *
     * @param limit the maximum number of links per socket
     * @return false if a new socket is needed
     */
    boolean open(SocketKey key, int limit, Function<FrameLink, FrameListener> listeners) {
        Deque<FrameLink> ofPlace = links.get(key);
        return ofPlace != null && ofPlace.peek().openOnSameSocket(limit, listeners);
    }
}
