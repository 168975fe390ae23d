package io.epona.broker;

import io.epona.protocol.gateway.Gateway;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.gateway.GatewayProvider;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.protocol.gateway.GatewayUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Stands in for the AMQP gateway: it holds its port, and keeps what the broker gave it. Thread-safe. */
public final class RecordingGatewayProvider implements GatewayProvider {
    private static final Map<Integer, Recorded> RUNNING = new ConcurrentHashMap<>();

    /** For the service loader. */
    public RecordingGatewayProvider() {}

    /** @param onClose runs when the broker closes the gateway */
    record Recorded(GatewayHost host, GatewaySettings settings, ServerSocket socket, List<Runnable> onClose)
            implements Gateway {
        @Override
        public int port() {
            return socket.getLocalPort();
        }

        @Override
        public GatewayUsage usage() {
            return GatewayUsage.NONE;
        }

        @Override
        public void closePort() {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            RUNNING.remove(port());
            try (socket) {
                onClose.forEach(Runnable::run);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns null once the gateway is closed. */
    static Recorded of(EponaBroker broker) {
        return RUNNING.get(broker.amqpPort());
    }

    @Override
    public String protocol() {
        return "amqp";
    }

    @Override
    public Gateway start(GatewayHost host, GatewaySettings settings) throws IOException {
        ServerSocket socket = new ServerSocket(
                settings.address().getPort(), 1, settings.address().getAddress());
        Recorded gateway = new Recorded(host, settings, socket, new ArrayList<>());
        RUNNING.put(gateway.port(), gateway);
        return gateway;
    }
}
