package io.epona.server.http;

import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.ProcessLimits;
import io.epona.protocol.Protocol;
import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.tls.ReloadingSslContext;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.config.SupervisorConfigurer;
import io.epona.server.monitor.ProcessMetrics;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import io.epona.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.epona.shaded.io.netty.channel.nio.NioIoHandler;
import io.epona.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server: the management port for the console, its API, metrics and probes, and the optional probe port, which
 * may be open to a network because it changes nothing. It starts before the broker, so that probes can report a broker
 * that is still starting. Thread-safe.
 */
public final class ManagementHttpServer implements AutoCloseable {
    /** The port to try if none is configured. */
    static final int DEFAULT_PORT = Protocol.DEFAULT_PORT + 1;

    private static final Logger LOGGER = LoggerFactory.getLogger(ManagementHttpServer.class);
    /** How long a client may take to send a request, or to accept the next chunk of a response. */
    private static final long TIMEOUT_MS = 10_000;

    private static final int NO_PORT = -1;
    private static final int MAX_SOCKETS = 1024;
    private static final int SHUTDOWN_TIMEOUT_S = 2;
    /** The broker keeps 360 samples, so the console's charts cover an hour. */
    private static final Duration SAMPLING_INTERVAL = Duration.ofSeconds(10);

    private final long timeoutMs;
    private final String vmName = "epona-http-" + UUID.randomUUID();
    private final LocalNodeState local;
    private final HttpUserConnectionCache connections;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("epona-http-io", true), NioIoHandler.newFactory());
    private final ProcessMetrics process;

    // Each is null if its port is disabled.
    private HttpListener management;
    private HttpListener probes;

    /** Null unless the management port uses TLS. */
    private ReloadingSslContext tlsContext;

    private ManagementHttpServer(ServerConfiguration configuration, long timeoutMs) {
        this.timeoutMs = timeoutMs;
        local = new LocalNodeState(configuration);
        connections = new HttpUserConnectionCache(vmName, local, SupervisorConfigurer.trustOptions(configuration));
        process = new ProcessMetrics(BrokerConfigurer.certificates(configuration));
    }

    /** Whether a configuration enables at least one of the ports. */
    public static boolean isEnabled(ServerConfiguration configuration) {
        return configuration.integer(ConfigKey.HTTP_PORT) != NO_PORT || configuration.has(ConfigKey.PROBE_PORT);
    }

    /**
     * Binds the configured ports. Without {@code http.port}, binds the default port, or any free port if that is in
     * use.
     *
     * @param more routes of the management port, in addition to the health probes and metrics
     * @throws IOException if the port cannot be bound
     */
    public static ManagementHttpServer open(ServerConfiguration configuration, List<HttpRoute> more)
            throws IOException {
        return open(configuration, more, TIMEOUT_MS);
    }

    static ManagementHttpServer open(ServerConfiguration configuration, List<HttpRoute> more, long timeoutMs)
            throws IOException {
        ManagementHttpServer server = new ManagementHttpServer(configuration, timeoutMs);
        boolean isOpen = false;
        try {
            // First, so that the management port yields if it has the same number by default.
            if (configuration.has(ConfigKey.PROBE_PORT)) {
                server.openProbePort(configuration);
            }
            if (configuration.integer(ConfigKey.HTTP_PORT) != NO_PORT) {
                server.openManagementPort(configuration, more);
            }
            isOpen = true;
            return server;
        } finally {
            if (!isOpen) {
                server.close();
            }
        }
    }

    private void openProbePort(ServerConfiguration configuration) throws IOException {
        String host = configuration.text(ConfigKey.PROBE_HOST);
        boolean isLocal = isLoopback(configuration, ConfigKey.PROBE_HOST);
        List<HttpRoute> routes = new ArrayList<>(new HttpHealthProbes(local).routes());
        if (configuration.flag(ConfigKey.PROBE_METRICS)) {
            routes.add(new PrometheusMetricsHandler(local, process, false).route());
        }
        HttpRouter router = new HttpRouter(
                new CrossSiteRequestGuard(host, isLocal),
                connections,
                routes,
                configuration.integer(ConfigKey.MAX_MESSAGE_SIZE));
        probes = new HttpListener(host, null, router, socketLimit() / 2, timeoutMs);
        int port = configuration.integer(ConfigKey.PROBE_PORT);
        try {
            probes.bind(loop, port);
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen: probe.host=" + host + " probe.port=" + port + " cause=" + e.getMessage(), e);
        }
    }

    private void openManagementPort(ServerConfiguration configuration, List<HttpRoute> more) throws IOException {
        String host = configuration.text(ConfigKey.HTTP_HOST);
        boolean isLocal = isLoopback(configuration, ConfigKey.HTTP_HOST);
        Optional<ServerTls> tls = BrokerConfigurer.httpTls(configuration);
        if (!isLocal && (tls.isEmpty() || !configuration.has(ConfigKey.USERS))) {
            throw new IOException("HTTP on a non-loopback address requires users and tls.certificate;"
                    + " for probes and metrics alone, set probe.port: http.host=" + host);
        }
        List<HttpRoute> routes = new ArrayList<>(new HttpHealthProbes(local).routes());
        routes.add(new PrometheusMetricsHandler(local, process, true).route());
        routes.addAll(more);
        boolean isSecured =
                tls.isPresent() && configuration.has(ConfigKey.USERS) && !configuration.flag(ConfigKey.ANONYMOUS);
        HttpRouter router = new HttpRouter(
                new CrossSiteRequestGuard(host, isLocal && !isSecured),
                connections,
                routes,
                configuration.integer(ConfigKey.MAX_MESSAGE_SIZE));
        tlsContext = tls.isEmpty() ? null : context(tls.get());
        management = new HttpListener(host, tlsContext, router, socketLimit(), timeoutMs);
        bindManagementPort(configuration, host);
    }

    private static boolean isLoopback(ServerConfiguration configuration, ConfigKey hostKey) throws IOException {
        InetSocketAddress address = new InetSocketAddress(configuration.text(hostKey), 0);
        if (address.isUnresolved()) {
            throw new IOException("unknown host: " + hostKey.key() + "=" + configuration.text(hostKey));
        }
        return address.getAddress().isLoopbackAddress();
    }

    private static ReloadingSslContext context(ServerTls tls) throws IOException {
        try {
            return new ReloadingSslContext(tls);
        } catch (TlsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Reloads changed certificate files, and so may block. Returns why they are not in force, or an empty string. */
    public String reloadError() {
        return tlsContext == null ? "" : tlsContext.reloadError();
    }

    private void bindManagementPort(ServerConfiguration configuration, String host) throws IOException {
        boolean isChosen = !configuration.isDefault(ConfigKey.HTTP_PORT);
        int brokerPort = configuration.integer(ConfigKey.PORT);
        int port = configuration.integer(ConfigKey.HTTP_PORT);
        if (!isChosen && (brokerPort == 0 || brokerPort == port)) {
            // Brokers on ephemeral ports would compete for the default HTTP port, and the broker's port has priority.
            port = 0;
        }
        try {
            management.bind(loop, port);
        } catch (IOException e) {
            if (isChosen) {
                throw new IOException(
                        "cannot listen: http.host=" + host + " http.port=" + port + " cause=" + e.getMessage(), e);
            }
            LOGGER.info("default HTTP port is in use, using a free port instead: port={}", port);
            management.bind(loop, 0);
        }
    }

    /**
     * Half of the descriptors that the broker leaves to the rest of the process, and an eighth of the direct memory.
     */
    private static long socketLimit() {
        long fitting = Math.min(
                ProcessLimits.maxOpenFiles() / 16, ProcessLimits.maxDirectMemory() / 8 / HttpListener.BODY_LIMIT);
        return Math.min(MAX_SOCKETS, fitting);
    }

    /** Returns the name under which the broker must accept in-VM connections from this server. */
    public String vmName() {
        return vmName;
    }

    /** Called when the broker starts serving clients. */
    public void onStarted(EponaBroker broker) {
        // Connections to the broker of an earlier term have failed permanently.
        connections.clear();
        broker.sampleMetrics(SAMPLING_INTERVAL);
        local.onStarted(broker);
        if (local.isClustered()) {
            Thread watch = new Thread(() -> disconnectAfter(broker), "epona-http-term");
            watch.setDaemon(true);
            watch.start();
        }
    }

    /** Otherwise each cached connection would try to resume on a deposed leader, and log its failure. */
    private void disconnectAfter(EponaBroker broker) {
        try {
            broker.awaitEnd();
            connections.clear();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Called before a graceful shutdown of the broker, which the cached connections would log as a loss. */
    public void onStopping() {
        connections.clear();
    }

    /** Called when this process has started as a cluster node. */
    public void onStarted(BrokerNode node) {
        local.onStarted(node);
    }

    /** Returns the base URL of the management port; null if that is disabled. */
    public String url() {
        return management == null ? null : management.url();
    }

    /** Returns the base URL of the probe port; null if that is disabled. */
    public String probeUrl() {
        return probes == null ? null : probes.url();
    }

    @Override
    public void close() {
        if (!loop.shutdownGracefully(0, SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS)
                .awaitUninterruptibly(SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS)) {
            WaitTimeouts.warn("httpEventLoopExit", TimeUnit.SECONDS.toMillis(SHUTDOWN_TIMEOUT_S));
        }
        Stream.of(management, probes).filter(Objects::nonNull).forEach(HttpListener::close);
        connections.close();
    }
}
