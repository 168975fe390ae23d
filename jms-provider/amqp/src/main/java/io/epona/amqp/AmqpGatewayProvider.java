package io.epona.amqp;

import io.epona.amqp.frame.AmqpCodec;
import io.epona.amqp.link.MessageConverter;
import io.epona.gateway.GatewayServer;
import io.epona.protocol.gateway.Gateway;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.gateway.GatewayProvider;
import io.epona.protocol.gateway.GatewaySettings;
import java.io.IOException;

/** Starts the AMQP 1.0 gateway of a broker that has an AMQP port. */
public final class AmqpGatewayProvider implements GatewayProvider {
    @Override
    public String protocol() {
        return "amqp";
    }

    @Override
    public Gateway start(GatewayHost host, GatewaySettings settings) throws IOException {
        AmqpCodec codec = new AmqpCodec();
        MessageConverter converter =
                new MessageConverter(host.platform().clock(), host.hasUsers(), host.verifiesSenders());
        return GatewayServer.start(protocol(), host, settings, socket -> {
            AmqpConnection connection = new AmqpConnection(socket, codec, converter);
            socket.channel().pipeline().addLast(connection);
            return connection;
        });
    }
}
