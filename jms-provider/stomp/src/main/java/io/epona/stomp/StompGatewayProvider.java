package io.epona.stomp;

import io.epona.gateway.GatewayServer;
import io.epona.protocol.gateway.Gateway;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.gateway.GatewayProvider;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.stomp.transport.AllowedOrigins;
import java.io.IOException;

/** Starts the STOMP gateway of a broker that has a STOMP port. */
public final class StompGatewayProvider implements GatewayProvider {
    @Override
    public String protocol() {
        return "stomp";
    }

    @Override
    public Gateway start(GatewayHost host, GatewaySettings settings) throws IOException {
        AllowedOrigins origins = new AllowedOrigins(
                settings.origins(),
                settings.address().getHostString(),
                () -> !settings.requiresTls() && (!host.hasUsers() || host.isAnonymousAllowed()));
        return GatewayServer.start(protocol(), host, settings, socket -> {
            StompConnection connection = new StompConnection(socket, origins);
            socket.channel().pipeline().addLast(connection);
            return connection;
        });
    }
}
