package io.epona.jms.link;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriText;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Identifies a connection to the broker across reconnects.
 *
 * @param clientId the JMS client id, empty for none
 * @param name the connection name that administrators see
 */
record ConnectionIdentity(UUID connectionId, String clientId, String name) {
    private static final String PRODUCT = "Epona client";

    /** Creates the identity of a new connection. */
    static ConnectionIdentity of(EponaUri uri, RandomGenerator random) {
        String name = uri.text(UriText.CONNECTION_NAME);
        UUID id = new UUID(random.nextLong(), random.nextLong());
        return new ConnectionIdentity(id, "", name == null || name.isBlank() ? PRODUCT : name);
    }

    ConnectionIdentity withClientId(String newClientId) {
        return new ConnectionIdentity(connectionId, newClientId, name);
    }
}
