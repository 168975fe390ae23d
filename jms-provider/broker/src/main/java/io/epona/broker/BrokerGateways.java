package io.epona.broker;

import io.epona.broker.BrokerStartException.Reason;
import io.epona.broker.users.Users;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.gateway.Gateway;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.gateway.GatewayPlatform;
import io.epona.protocol.gateway.GatewayProvider;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.protocol.gateway.GatewayUsage;
import io.epona.protocol.transport.GatewayClient;
import io.epona.protocol.transport.Transports;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Starts and stops the gateways of one broker, and is their host. Thread-safe. */
final class BrokerGateways implements GatewayHost, AutoCloseable {
    static final String AMQP = "amqp";
    static final String STOMP = "stomp";

    private final GatewayPlatform platform;
    private final Supplier<Transports.Endpoint> core;
    private final Supplier<Users> users;
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final List<Gateway> running = new CopyOnWriteArrayList<>();
    private boolean isClosed;

    BrokerGateways(GatewayPlatform platform, Supplier<Transports.Endpoint> core, Supplier<Users> users) {
        this.platform = platform;
        this.core = core;
        this.users = users;
    }

    static List<String> otherThan(Set<String> protocols) {
        return Stream.of(AMQP, STOMP).filter(each -> !protocols.contains(each)).toList();
    }

    /** @throws BrokerStartException if the protocol's module is missing */
    static GatewayProvider provider(String protocol) throws BrokerStartException {
        String values = "protocol=" + protocol + " artifact=io.epona:epona-" + protocol;
        try {
            for (GatewayProvider provider :
                    ServiceLoader.load(GatewayProvider.class, BrokerGateways.class.getClassLoader())) {
                if (provider.protocol().equals(protocol)) {
                    return provider;
                }
            }
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new BrokerStartException(
                    Reason.INVALID_SETTING, "gateway cannot be loaded: " + values + " cause=" + e, e);
        }
        throw new BrokerStartException(
                Reason.INVALID_SETTING, "gateway is not installed, add its Maven artifact as a dependency: " + values);
    }

    /** Does nothing once closed: a leader can be deposed while it starts, and must leave the port to its next term. */
    synchronized void start(String protocol, GatewaySettings settings) throws BrokerStartException {
        if (isClosed) {
            return;
        }
        try {
            Gateway gateway = provider(protocol).start(this, settings);
            running.add(gateway);
            ports.put(protocol, gateway.port());
        } catch (IOException e) {
            String where =
                    "protocol=" + protocol + " host=" + settings.address().getHostString() + " port="
                            + settings.address().getPort();
            throw new BrokerStartException(
                    Reason.ADDRESS_NOT_AVAILABLE, "cannot listen: " + where + " cause=" + e.getMessage(), e);
        }
    }

    /** Of all gateways together. Does not block. */
    GatewayUsage usage() {
        return running.stream().map(Gateway::usage).reduce(GatewayUsage.NONE, GatewayUsage::plus);
    }

    /** Returns 0 if the gateway is off. */
    int port(String protocol) {
        return ports.getOrDefault(protocol, 0);
    }

    @Override
    public void connect(GatewayClient client, Transports.Endpoint gateway) {
        Transports.connectGateway(client, core.get(), gateway);
    }

    @Override
    public GatewayPlatform platform() {
        return platform;
    }

    @Override
    public boolean hasUsers() {
        return users.get().isConfigured();
    }

    @Override
    public boolean isAnonymousAllowed() {
        return users.get().isAnonymousAllowed();
    }

    @Override
    public boolean verifiesSenders() {
        return users.get().verifiesSenders();
    }

    @Override
    public boolean acceptsTokens() {
        return users.get().supports(LoginMechanism.OIDC);
    }

    @Override
    public LoginMechanism mechanismFor(String user, String password) {
        Users current = users.get();
        if (current.tokenIn(password).isPresent()) {
            return LoginMechanism.OIDC;
        }
        LoginMechanism ofDirectory = user.isEmpty() ? LoginMechanism.OIDC : LoginMechanism.LDAP;
        return current.user(user) == null && current.supports(ofDirectory) ? ofDirectory : LoginMechanism.SCRAM;
    }

    /** Keeps the clients that a stopping broker disconnects from reconnecting to it. Does not block. */
    void closePorts() {
        running.forEach(Gateway::closePort);
    }

    /** Blocks until the ports are free. */
    @Override
    public synchronized void close() {
        isClosed = true;
        running.forEach(Gateway::close);
        running.clear();
    }
}
