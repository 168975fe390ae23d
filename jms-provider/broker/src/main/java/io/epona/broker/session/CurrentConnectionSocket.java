package io.epona.broker.session;

import io.epona.broker.session.outbound.ClientSocket;
import java.util.function.Consumer;

/** The socket that currently carries a connection. It is replaced by each resume. Event loop only. */
final class CurrentConnectionSocket {
    static final String NATIVE_PROTOCOL = "epona";

    private final String gatewayProtocol;
    private ClientSocket clientSocket;
    private int generation;
    private String address = "";
    private String displayName = "";

    /** @param gatewayProtocol see {@link ClientSocket#gatewayProtocol} */
    CurrentConnectionSocket(String gatewayProtocol) {
        this.gatewayProtocol = gatewayProtocol;
    }

    boolean isGateway() {
        return gatewayProtocol != null;
    }

    /** Returns the name of the protocol that the client speaks. */
    String protocol() {
        return isGateway() ? gatewayProtocol : NATIVE_PROTOCOL;
    }

    void attach(ClientSocket newPeer, String newDisplayName) {
        clientSocket = newPeer;
        generation++;
        // Strip the suffix that numbers the connections on a shared socket.
        address = newPeer.remoteAddress().replaceFirst("^/", "").replaceFirst("#\\d+$", "");
        displayName = newDisplayName;
    }

    /** Returns the client's current or last remote address. */
    String address() {
        return address;
    }

    /** Returns the name that the client gave the connection, for administrators. */
    String displayName() {
        return displayName;
    }

    /** Returns how many sockets the connection has had. */
    int generation() {
        return generation;
    }

    void detach() {
        clientSocket = null;
    }

    /** Returns null while detached. */
    ClientSocket clientSocket() {
        return clientSocket;
    }

    /** Returns when data was last read from the client, by {@link System#nanoTime}; 0 while detached. */
    long lastReadNs() {
        return clientSocket == null ? 0 : clientSocket.lastReadNs();
    }

    /** Writes to the socket; does nothing while detached. */
    void write(Consumer<ClientSocket> writer) {
        if (clientSocket != null) {
            writer.accept(clientSocket);
        }
    }
}
