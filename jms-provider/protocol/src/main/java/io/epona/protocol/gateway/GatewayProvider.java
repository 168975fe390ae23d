package io.epona.protocol.gateway;

import java.io.IOException;

/** Starts the gateway for one protocol. A broker finds its providers with {@link java.util.ServiceLoader}. */
public interface GatewayProvider {
    /** {@code amqp} or {@code stomp}. */
    String protocol();

    /** @throws IOException if the address cannot be used */
    Gateway start(GatewayHost host, GatewaySettings settings) throws IOException;
}
