package io.epona.jms.link;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriText;
import java.util.UUID;

/**
 * Identifies a connection to the broker across reconnects.
 *
 * @param clientId the JMS client id, empty for none
 * @param name the connection name that administrators see
 */
record Identity(UUID connectionId, String clientId, String name) {
    private static final String PRODUCT = "Epona client";

    /** Creates the identity of a new connection. */
    static Identity of(EponaUri uri) {
        String name = uri.text(UriText.CONNECTION_NAME);
        return new Identity(UUID.randomUUID(), "", name == null || name.isBlank() ? PRODUCT : name);
    }

    Identity withClientId(String newClientId) {
        return new Identity(connectionId, newClientId, name);
    }
}
