package io.epona.broker;

import io.epona.broker.recovery.compaction.LogLengthLimit;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.users.DirectoryAuthenticator;
import io.epona.broker.users.DirectorySettings;
import io.epona.journal.JournalConfig;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.gateway.IdleTimeouts;
import io.epona.protocol.tls.ServerTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Configures and starts an {@link EponaBroker}. Not thread-safe. */
public final class BrokerBuilder {
    private static final long DEFAULT_SORT_DELAY_MS = 2_000;
    private static final long DEFAULT_SCRUB_RATE = 4 * 1024 * 1024;

    /** Any other text would never match what a browser sends. */
    private static final String ORIGIN = "\\*|\\p{Alpha}[\\w+.-]*://[^\\s/?#@*,]+";

    private Path directory;
    private boolean isInMemory;
    private String host = "127.0.0.1";
    private int port = Protocol.DEFAULT_PORT;
    private boolean usesTcp = true;
    private final List<Supplier<String>> reloadChecks = new ArrayList<>();
    private ServerTls tls;
    private Integer tlsPort;
    private final Map<String, Integer> gatewayPorts = new TreeMap<>();
    private List<String> stompOrigins = List.of();
    private final Map<String, Long> idleTimeoutsMs = new TreeMap<>();
    private long gatewayKeepAliveMs = IdleTimeouts.DEFAULT.keepAliveMs();
    private boolean amqpDetachesOnAckTimeout;
    private String vmName;
    private Durability durability = Durability.FSYNC;
    private DestinationSettings destinations = DestinationSettings.DEFAULT;
    private Limits limits = Limits.defaults();
    private Budgets budgets;
    private long queueCache;
    private SiteSettings site;
    private Map<String, Integer> siteSettingHashes = Map.of();
    private ListenerConfig.SitePort sitePort;
    private boolean isShardRequired;
    private int resumeGraceMs = CoreSettings.DEFAULT_GRACE_MS;
    private int busyPollUs;
    private Path users;
    private Path rights;
    private Path quotas;
    private DirectoryAuthenticator directoryLogins;
    private Boolean isAnonymousAllowed;
    private boolean verifiesSenders;
    private CoreSettings.XaSettings xa = CoreSettings.XaSettings.DEFAULT;
    private int compactionFactor = LogLengthLimit.DEFAULT_AMPLE_FACTOR;
    private long sortDelayMs = DEFAULT_SORT_DELAY_MS;
    private long scrubRate = DEFAULT_SCRUB_RATE;
    private UnaryOperator<JournalConfig.Builder> journalSettings = UnaryOperator.identity();

    BrokerBuilder() {}

    /** Stores all data in this directory, which is created if it does not exist. */
    public BrokerBuilder dataDirectory(Path dataDirectory) {
        directory = dataDirectory;
        return this;
    }

    /** Stores nothing on disk: all messages are lost when the broker stops. */
    public BrokerBuilder inMemory() {
        isInMemory = true;
        return this;
    }

    /** Sets the host name or address to listen on. The default is 127.0.0.1. */
    public BrokerBuilder host(String hostName) {
        host = hostName;
        return this;
    }

    /** Sets the port to listen on; 0 selects a free port. The default is 7667. */
    public BrokerBuilder port(int portNumber) {
        port = portNumber;
        return this;
    }

    /** Requires TLS on the broker's port. */
    public BrokerBuilder tls(ServerTls serverTls) {
        tls = serverTls;
        return this;
    }

    /** Listens for TLS on an additional port; 0 selects a free port. The main port stays unencrypted. */
    public BrokerBuilder tls(ServerTls serverTls, int portNumber) {
        tlsPort = portNumber;
        return tls(serverTls);
    }

    /**
     * Also accepts AMQP 1.0 clients on this port; 0 selects a free port. Needs the artifact
     * {@code io.epona:epona-amqp}. The port accepts TLS if the broker has a certificate, and requires it if the main
     * port does.
     */
    public BrokerBuilder amqpPort(int portNumber) {
        gatewayPorts.put(BrokerGateways.AMQP, portNumber);
        return this;
    }

    /**
     * Also accepts STOMP clients on this port, over TCP and WebSocket; 0 selects a free port. Needs the artifact
     * {@code io.epona:epona-stomp}. TLS is as for {@link #amqpPort}.
     */
    public BrokerBuilder stompPort(int portNumber) {
        gatewayPorts.put(BrokerGateways.STOMP, portNumber);
        return this;
    }

    /**
     * Sets the origins of the web pages that may open a WebSocket to the STOMP port, such as
     * {@code https://shop.example.com}; {@code *} allows all. By default only pages of the same host may.
     *
     * @throws IllegalArgumentException if one has no scheme, or has a path
     */
    public BrokerBuilder stompOrigins(List<String> origins) {
        for (String origin : origins) {
            if (!origin.matches(ORIGIN)) {
                throw new IllegalArgumentException(
                        "origin must be scheme://host, scheme://host:port or *: origin=" + origin);
            }
        }
        stompOrigins = List.copyOf(origins);
        return this;
    }

    /**
     * Sets how long any AMQP client may be silent, at most 12 hours; zero for no limit. By default a client that asks
     * for heartbeats has a minute, and the others have no limit.
     */
    public BrokerBuilder amqpIdleTimeout(Duration timeout) {
        idleTimeoutsMs.put(BrokerGateways.AMQP, gatewayTimeoutMs(timeout, 0));
        return this;
    }

    /**
     * Sets whether an acknowledgement timeout detaches only the link of an AMQP consumer. By default it closes the
     * connection, because client libraries restore their consumers after a reconnect, but not after a detach.
     */
    public BrokerBuilder amqpDetachOnAckTimeout(boolean detaches) {
        amqpDetachesOnAckTimeout = detaches;
        return this;
    }

    /**
     * Like {@link #amqpIdleTimeout}, for STOMP clients. One that sends heartbeats has at least three of its intervals.
     * By default the others have no limit.
     */
    public BrokerBuilder stompIdleTimeout(Duration timeout) {
        idleTimeoutsMs.put(BrokerGateways.STOMP, gatewayTimeoutMs(timeout, 0));
        return this;
    }

    /**
     * Sets how long the host of an AMQP or STOMP client may not respond to TCP, from 4 seconds to 12 hours. The default
     * is a minute.
     */
    public BrokerBuilder gatewayKeepAlive(Duration timeout) {
        gatewayKeepAliveMs = gatewayTimeoutMs(timeout, IdleTimeouts.MIN_KEEP_ALIVE_MS);
        return this;
    }

    private static long gatewayTimeoutMs(Duration timeout, long minMs) {
        long timeoutMs = timeout.toMillis();
        if (timeoutMs < minMs || timeoutMs > IdleTimeouts.MAX_MS) {
            throw new IllegalArgumentException("timeout is out of range: timeoutMs=" + timeoutMs + " allowed=" + minMs
                    + ".." + IdleTimeouts.MAX_MS);
        }
        return timeoutMs;
    }

    /** Disables the main TCP port, so that only clients in this JVM and those of gateways can connect. */
    public BrokerBuilder withoutTcp() {
        usesTcp = false;
        return this;
    }

    /** Also accepts clients in this JVM at {@code vm://name}. */
    public BrokerBuilder vmName(String name) {
        vmName = name;
        return this;
    }

    /**
     * Starts the broker. Clients can connect when this method returns.
     *
     * @throws BrokerStartException if the broker cannot start; its resources have then been released
     */
    public EponaBroker start() throws BrokerStartException {
        return EponaBroker.start(config(), null);
    }

    /** Copies the current settings, so that later calls on this builder do not affect a running broker. */
    BrokerConfig config() {
        ListenerConfig.Gateways gateways = new ListenerConfig.Gateways(
                new TreeMap<>(gatewayPorts),
                Map.copyOf(idleTimeoutsMs),
                gatewayKeepAliveMs,
                stompOrigins,
                amqpDetachesOnAckTimeout);
        return new BrokerConfig(
                new BrokerConfig.Storage(
                        directory,
                        isInMemory,
                        isShardRequired,
                        durability,
                        scrubRate,
                        compactionFactor,
                        sortDelayMs,
                        journalSettings,
                        site,
                        siteSettingHashes),
                new ListenerConfig(host, port, usesTcp, tls, tlsPort, vmName, gateways, sitePort),
                new BrokerConfig.Access(users, rights, quotas, isAnonymousAllowed, directoryLogins, verifiesSenders),
                destinations,
                limits,
                budgets,
                queueCache,
                resumeGraceMs,
                busyPollUs,
                xa,
                List.copyOf(reloadChecks));
    }

    /**
     * Sets the durability level that sends, commits and acknowledgements wait for, unless a message requests another.
     * The default is FSYNC.
     */
    public BrokerBuilder durability(Durability level) {
        durability = level;
        return this;
    }

    /** Sets the behavior of queues and topics, such as auto-creation and redelivery. */
    public BrokerBuilder destinations(DestinationSettings settings) {
        destinations = settings;
        return this;
    }

    /** Sets the limits on storage and clients. The default is {@link Limits#defaults()}. */
    public BrokerBuilder limits(Limits newLimits) {
        limits = newLimits;
        return this;
    }

    /**
     * Sets the share of the process's resources that the broker may use. The default is {@link Budgets#ofProcess()}.
     * Set less if the application needs more than a third of the heap, or runs several brokers.
     */
    public BrokerBuilder budgets(Budgets newBudgets) {
        budgets = newBudgets;
        return this;
    }

    /**
     * Sets the heap for the entries of queues and subscriptions, beyond which they are paged to the data directory. The
     * default, 0, is an eighth of the heap budget. Less than 1 MiB counts as that. The whole heap budget or more
     * disables paging.
     *
     * @throws IllegalArgumentException if the size is negative
     */
    public BrokerBuilder queueCache(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("queue cache must not be negative: bytes=" + bytes);
        }
        queueCache = bytes;
        return this;
    }

    /**
     * Sets whether the broker rejects sends, consumers, browsers and XA recovery until it is a shard. A shard that has
     * lost its data directory then cannot be taken for a broker without shards. The default is false.
     */
    public BrokerBuilder shardRequired(boolean isRequired) {
        isShardRequired = isRequired;
        return this;
    }

    /**
     * Gives the broker a second site. It must then be started as a {@link BrokerNode}, since it serves only while its
     * site is the primary.
     */
    public BrokerBuilder site(SiteSettings settings) {
        site = settings;
        return this;
    }

    /**
     * Connects a broker that has a {@linkplain #site second site} to it.
     *
     * @param localPort this node's site port, on the broker's host and with its certificate and users
     */
    public BrokerBuilder siteLink(int localPort, SiteEndpoint partner) {
        sitePort = new ListenerConfig.SitePort(localPort, partner);
        site = site == null ? SiteSettings.DEFAULT : site;
        return this;
    }

    /**
     * Sets a hash for each setting that must be the same at the {@linkplain #site second site}. If both sites have
     * some, a difference is reported by its key, and prevents a switchover. Users, permissions and quotas are always
     * compared.
     */
    public BrokerBuilder siteSettingHashes(Map<String, Integer> hashes) {
        siteSettingHashes = Map.copyOf(hashes);
        return this;
    }

    /** Sets how long the unacknowledged messages of a lost connection stay reserved for it. The default is 5,000 ms. */
    public BrokerBuilder resumeGraceMs(int graceMs) {
        resumeGraceMs = graceMs;
        return this;
    }

    /**
     * Sets how many microseconds the event loop keeps polling after each event before it blocks, at most a minute.
     * Polling lowers latency, and occupies a core meanwhile. The default is 0.
     */
    public BrokerBuilder busyPollUs(int durationUs) {
        busyPollUs = durationUs;
        return this;
    }

    /**
     * Authenticates clients against this users file, which is reloaded when it changes. Without a users file, every
     * client is accepted and has all permissions.
     */
    public BrokerBuilder users(Path file) {
        users = file;
        return this;
    }

    /**
     * Also accepts the users of an LDAP server or an OpenID Connect issuer. Requires a users file, and TLS if there is
     * TCP.
     */
    public BrokerBuilder directoryLogins(DirectorySettings settings) {
        directoryLogins = new DirectoryAuthenticator(settings);
        return this;
    }

    /**
     * Authorizes clients by the rules in this permissions file; requires a users file. Without rules, every client may
     * send to and receive from every destination, and the role {@code admin} administers.
     */
    public BrokerBuilder rights(Path file) {
        rights = file;
        return this;
    }

    /**
     * Limits each user's connections, consumers, destinations and send rate by this quota file; requires a users file.
     */
    public BrokerBuilder quotas(Path file) {
        quotas = file;
        return this;
    }

    /**
     * Sets whether a broker with users also accepts anonymous clients, which may send and receive. The default is
     * false.
     *
     * <p>A broker without users always accepts them. It logs a warning if it is reachable from other machines, unless
     * this is set to true.
     */
    public BrokerBuilder anonymous(boolean isAllowed) {
        isAnonymousAllowed = isAllowed;
        return this;
    }

    /**
     * Sets whether the broker sets each message's {@code JMSXUserID} to the authenticated user, and rejects a forged
     * one. Requires a users file. The default is false.
     */
    public BrokerBuilder verifySender(boolean isEnabled) {
        verifiesSenders = isEnabled;
        return this;
    }

    /**
     * Sets the default timeout of an XA branch, which is rolled back if it is not prepared in time. A client may
     * request another timeout. The default is five minutes.
     */
    public BrokerBuilder transactionTimeout(Duration timeout) {
        xa = new CoreSettings.XaSettings(timeout.toMillis(), xa.outcomeRetentionMs());
        return this;
    }

    /**
     * Sets how long the broker retains the outcome of a completed XA branch, for repeated requests. The default is one
     * hour. The record of a lost client's sends and commits is retained equally long, but for at least two minutes.
     */
    public BrokerBuilder transactionOutcomeRetention(Duration retention) {
        xa = new CoreSettings.XaSettings(xa.timeoutMs(), retention.toMillis());
        return this;
    }

    /**
     * Sets the multiple of its live data to which the journal may grow while the disk has ample room. The minimum is 2,
     * and the default is 5.
     */
    public BrokerBuilder compactionFactor(int factor) {
        if (factor < LogLengthLimit.FACTOR) {
            throw new IllegalArgumentException(
                    "compaction factor is too small: factor=" + factor + " minimum=" + LogLengthLimit.FACTOR);
        }
        compactionFactor = factor;
        return this;
    }

    /** Sets how long a scattered backlog must stand before it is sorted by queue; 0 for never. The default is 2 s. */
    public BrokerBuilder sortDelay(Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("sort delay is negative: delay=" + delay);
        }
        sortDelayMs = delay.toMillis();
        return this;
    }

    /** Sets the maximum rate of the daily journal scrub, in bytes per second; 0 disables it. The default is 4 MiB. */
    public BrokerBuilder scrubRate(long bytesPerSecond) {
        if (bytesPerSecond < 0) {
            throw new IllegalArgumentException("scrub rate is negative: bytesPerSecond=" + bytesPerSecond);
        }
        scrubRate = bytesPerSecond;
        return this;
    }

    /**
     * Adjusts the journal's settings, such as segment size, buffer sizes and spare segments.
     *
     * <p>{@link #start()} rejects values that are out of range.
     */
    public BrokerBuilder journal(UnaryOperator<JournalConfig.Builder> settings) {
        journalSettings = settings;
        return this;
    }

    /**
     * Adds a check of a file that the application reloads. The broker runs it every second, outside its event loop, and
     * shows a result other than an empty string as a failed reload in {@code epona status}. It must be thread-safe, and
     * not throw.
     */
    public BrokerBuilder reloadCheck(Supplier<String> check) {
        reloadChecks.add(check);
        return this;
    }
}
