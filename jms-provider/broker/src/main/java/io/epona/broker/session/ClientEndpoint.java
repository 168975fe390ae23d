package io.epona.broker.session;

import io.epona.broker.runtime.ClientSocket;

/**
 * Identifies the client of a connection in reports and logs.
 *
 * @param address the current or last remote address
 * @param name the name that the client gave the connection
 */
record ClientEndpoint(String address, String name) {
    static final ClientEndpoint NONE = new ClientEndpoint("", "");

    static ClientEndpoint of(ClientSocket peer, String name) {
        // Strip the suffix that numbers the connections on a shared socket.
        return new ClientEndpoint(peer.remoteAddress().replaceFirst("^/", "").replaceFirst("#\\d+$", ""), name);
    }
}
