package io.epona.broker.destination;

import io.epona.broker.storage.effect.ConnectionId;

/**
 * The client connection that sends a message. Compared by identity, because an abandoned client may reconnect with the
 * same id and then counts as a different sender.
 */
public final class SendingConnectionIdentity {
    private final ConnectionId id;
    private final String clientId;

    /** @param clientId empty for none */
    public SendingConnectionIdentity(ConnectionId id, String clientId) {
        this.id = id;
        this.clientId = clientId;
    }

    public ConnectionId id() {
        return id;
    }

    /** The JMS client id, empty for none. */
    public String clientId() {
        return clientId;
    }

    /** For logs. */
    public String name() {
        return clientId.isEmpty() ? id.toString() : clientId;
    }
}
