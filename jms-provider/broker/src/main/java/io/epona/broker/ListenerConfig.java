package io.epona.broker;

import io.epona.broker.settings.SiteEndpoint;
import io.epona.protocol.gateway.IdleTimeouts;
import io.epona.protocol.tls.ReloadingSslContext;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The addresses at which a broker accepts clients.
 *
 * @param tls null without TLS
 * @param tlsPort null if TLS has no port of its own
 * @param vmName null for none
 * @param site null for none
 */
record ListenerConfig(
        String host,
        int port,
        boolean usesTcp,
        ServerTls tls,
        Integer tlsPort,
        String vmName,
        Gateways gateways,
        SitePort site) {
    private static final int MAX_PORT = 65_535;

    /** The settings of the AMQP and STOMP gateways. The keys of the maps are protocols. */
    record Gateways(
            Map<String, Integer> ports,
            Map<String, Long> idleTimeoutsMs,
            long keepAliveMs,
            List<String> stompOrigins,
            boolean amqpDetachesOnAckTimeout) {

        /** STOMP has no frame by which a broker could end one subscription. */
        boolean detachesOnAckTimeout(String protocol) {
            return amqpDetachesOnAckTimeout && protocol.equals(BrokerGateways.AMQP);
        }

        IdleTimeouts timeouts(String protocol) {
            return new IdleTimeouts(idleTimeoutsMs.getOrDefault(protocol, IdleTimeouts.BY_HEARTBEATS), keepAliveMs);
        }

        /** Checks that each gateway has a valid port and is installed. */
        void check() throws BrokerStartException {
            for (Map.Entry<String, Integer> gateway : ports.entrySet()) {
                checkPort(gateway.getValue());
                BrokerGateways.provider(gateway.getKey());
            }
        }
    }

    /** The port for the other site and for operators, and how to reach the other site's. */
    record SitePort(int port, SiteEndpoint partner) {}

    /** Whether other processes can connect, to the main port or to a gateway. */
    boolean hasPorts() {
        return usesTcp || !gateways.ports().isEmpty();
    }

    /** The client ports that have a fixed number. */
    List<Integer> fixedPorts() {
        List<Integer> ports = new ArrayList<>(gateways.ports().values());
        if (usesTcp) {
            ports.add(port);
            if (tls != null && tlsPort != null) {
                ports.add(tlsPort);
            }
        }
        ports.removeIf(number -> number == 0);
        return ports;
    }

    /** Binds and releases each client port. Returns the first failure. */
    Optional<String> probePorts() {
        return fixedPorts().stream().flatMap(number -> probe(number).stream()).findFirst();
    }

    /** Returns why a client port cannot be bound. The socket does not listen, so no client can connect to it. */
    Optional<String> probe(int number) {
        String prefix = "host=" + host + " port=" + number + " cause=";
        if (Collections.frequency(fixedPorts(), number) > 1) {
            return Optional.of(prefix + "the port is configured twice");
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, number));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(prefix + e.getMessage());
        }
    }

    /** Whether every port demands a client certificate. */
    boolean requiresClientCertificates() {
        return tlsPort == null && tls != null && tls.clients() == ServerTls.ClientCertificates.REQUIRED;
    }

    /** Reads the certificate. Returns null without TLS. */
    ReloadingSslContext newTlsContext() throws BrokerStartException {
        try {
            return tls == null ? null : new ReloadingSslContext(tls);
        } catch (TlsException e) {
            throw BrokerStartException.invalidSetting(e);
        }
    }

    void check() throws BrokerStartException {
        checkPort(port);
        if (tlsPort != null) {
            checkPort(tlsPort);
        }
        gateways.check();
        if (!usesTcp && vmName == null) {
            throw BrokerStartException.invalidSetting("a broker without TCP needs a vmName");
        }
        if (!hasPorts() && tls != null) {
            throw BrokerStartException.invalidSetting("TLS requires TCP");
        }
    }

    private static void checkPort(int number) throws BrokerStartException {
        if (number < 0 || number > MAX_PORT) {
            throw BrokerStartException.invalidSetting("port not allowed: port=" + number + " allowed=0.." + MAX_PORT);
        }
    }
}
