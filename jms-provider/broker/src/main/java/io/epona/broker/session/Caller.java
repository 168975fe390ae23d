package io.epona.broker.session;

import io.epona.broker.agent.Peer;

/**
 * Identifies the client of a connection in reports and logs.
 *
 * @param address the current or last remote address
 * @param name the name that the client gave the connection
 */
record Caller(String address, String name) {
    static final Caller NONE = new Caller("", "");

    static Caller of(Peer peer, String name) {
        // Strip the suffix that numbers the connections on a shared socket.
        return new Caller(peer.remoteAddress().replaceFirst("^/", "").replaceFirst("#\\d+$", ""), name);
    }
}
