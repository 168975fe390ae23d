package io.epona.protocol.gateway;

import io.epona.protocol.LoginMechanism;
import io.epona.protocol.transport.GatewayClient;
import io.epona.protocol.transport.Transports;

/** The broker, as its gateways see it. Thread-safe. */
public interface GatewayHost {
    /**
     * Opens a link to the core, whose listener is created on the endpoint's event loop.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the broker has stopped
     */
    void connect(GatewayClient client, Transports.Endpoint gateway);

    /** Where the gateway gets its threads, sockets, time and randomness. */
    GatewayPlatform platform();

    /** Whether the broker has users. Without any, it accepts everybody. */
    boolean hasUsers();

    /** Whether the broker accepts clients without credentials. */
    boolean isAnonymousAllowed();

    /**
     * Whether the broker sets {@code JMSXUserID} to the authenticated user. It does not change while the broker runs.
     */
    boolean verifiesSenders();

    /** Whether the broker accepts the tokens of an OpenID Connect issuer. */
    boolean acceptsTokens();

    /** How the broker verifies a password. It is a token if it has the form of one, or if the name is empty. */
    LoginMechanism mechanismFor(String user, String password);
}
