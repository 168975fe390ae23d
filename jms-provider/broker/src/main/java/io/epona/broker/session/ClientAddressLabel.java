package io.epona.broker.session;

import io.epona.broker.runtime.ClientSocket;

/**
 * Identifies the client of a connection in reports and logs.
 *
 * @param address the current or last remote address
 * @param name the name that the client gave the connection
 */
record ClientAddressLabel(String address, String name) {
    static final ClientAddressLabel NONE = new ClientAddressLabel("", "");

    static ClientAddressLabel of(ClientSocket peer, String name) {
        // Strip the suffix that numbers the connections on a shared socket.
        return new ClientAddressLabel(
                peer.remoteAddress().replaceFirst("^/", "").replaceFirst("#\\d+$", ""), name);
    }
}
