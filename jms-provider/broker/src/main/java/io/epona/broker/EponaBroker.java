package io.epona.broker;

import io.epona.broker.BrokerStartException.Reason;
import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.broker.admin.report.RowTypePreloader;
import io.epona.broker.core.BrokerCore;
import io.epona.broker.core.CoreRecovery;
import io.epona.broker.core.transport.BrokerTransport;
import io.epona.broker.message.page.TemporaryScratchFile;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.replica.LeaderFollowerStateMachine;
import io.epona.broker.replica.LeadershipLostException;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.security.reload.ReloadErrorMonitor;
import io.epona.broker.security.reload.UsersAndPermissionsReloader;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.SiteAgentRunner;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.UnsupportedJournalFormatException;
import io.epona.broker.users.ReloadOrigin;
import io.epona.broker.users.Users;
import io.epona.journal.Journal;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalLockedException;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.SegmentJournal;
import io.epona.journal.VolatileJournal;
import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.gateway.GatewayPlatform;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.protocol.loop.NettyThreadLocalCleaner;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.protocol.tls.ReloadingSslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;

/**
 * An embedded broker. Several can run in one JVM, each with its own data directory and address.
 *
 * <pre>{@code
 * try (EponaBroker broker = EponaBroker.builder().dataDirectory(directory).port(0).start()) {
 *     ConnectionFactory factory = new EponaConnectionFactory(broker.uri());
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class EponaBroker implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(EponaBroker.class);
    private static final String REPAIR_ADVICE =
            "; see what is damaged with epona journal verify, and copy the rest with epona journal repair";

    private final BrokerConfig config;
    private final ListenerConfig listeners;
    /** Null unless a {@link BrokerNode} runs this broker. */
    private final NodeState node;

    /** Null for a single broker. */
    private final LeaderFollowerStateMachine cluster;

    /** Null without a second site, and until the journal is read. */
    private volatile SiteAgentRunner site;

    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final CountDownLatch end = new CountDownLatch(1);
    private final GatewayShares shares;
    private final BrokerTransport transport;
    private final BrokerGateways gateways;
    /** Null for an in-memory broker. */
    private final TemporaryScratchFile pageFile;

    private final ReloadErrorMonitor reloadErrors = new ReloadErrorMonitor();
    private final RowTypePreloader rowTypes = new RowTypePreloader();

    private volatile Journal journal;
    /** Null if there is no users file. */
    private volatile UsersAndPermissionsReloader reloader;

    /** Null until the journal is recovered. */
    private volatile SupervisedShard supervisedShard;

    private int port;
    /** Equal to the main port if TLS has no port of its own; 0 without TLS. */
    private int tlsPort;

    private EponaBroker(BrokerConfig config, NodeState node) {
        this.config = config;
        this.listeners = config.listeners();
        this.node = node;
        this.cluster = node == null ? null : node.cluster().orElse(null);
        this.shares = GatewayShares.of(
                config.budgets(),
                config.limits().messageSize(),
                listeners.gateways().ports().size(),
                listeners.tls() != null);
        this.pageFile = config.isDurable() ? new TemporaryScratchFile(config.directory()) : null;
        this.transport =
                new BrokerTransport(shares.core(), listeners.tls() != null, config.busyPollUs(), this::onFailed);
        this.gateways = new BrokerGateways(GatewayPlatform.SYSTEM, transport::endpoint, this::users);
        transport.reportGateways(gateways::usage);
    }

    /**
     * Returns a builder with the default settings: TCP on 127.0.0.1:7667. Choose either a data directory or in-memory
     * mode.
     */
    public static BrokerBuilder builder() {
        return new BrokerBuilder();
    }

    /** @param node null for none; otherwise this blocks until it is the leader of the primary site */
    static EponaBroker start(BrokerConfig config, NodeState node) throws BrokerStartException {
        boolean isBare = NettyThreadLocalCleaner.areNone();
        try {
            config.check(node != null);
            return openOrRelease(new EponaBroker(config, node));
        } finally {
            NettyThreadLocalCleaner.clear(isBare);
        }
    }

    private static EponaBroker openOrRelease(EponaBroker broker) throws BrokerStartException {
        try {
            broker.open();
        } catch (BrokerStartException | RuntimeException e) {
            broker.close();
            throw e;
        }
        return broker;
    }

    private void open() throws BrokerStartException {
        rejectUnusableDirectory();
        ReloadingSslContext tls = node == null ? listeners.newTlsContext() : node.tls();
        reloadErrors.start(config.reloadChecks(tls));
        if (config.isDurable() && config.storage().durability() == Durability.MEMORY) {
            LOGGER.warn(
                    "confirmations do not wait for the disk, a crash can lose confirmed messages: directory={} durability={}",
                    config.directory(),
                    config.storage().durability().label());
        }
        reloader = openAccess();
        CoreSettings coreSettings = coreSettings();
        try {
            startCore(new BrokerCore(recover(coreSettings), transport));
        } catch (JournalLockedException e) {
            throw new BrokerStartException(Reason.DIRECTORY_IN_USE, e.getMessage(), e);
        } catch (JournalCorruptException e) {
            throw new BrokerStartException(Reason.JOURNAL_DAMAGED, e.getMessage() + REPAIR_ADVICE, e);
        } catch (JournalOpenException e) {
            throw new BrokerStartException(Reason.DIRECTORY_NOT_USABLE, e.getMessage(), e);
        } catch (UnsupportedJournalFormatException e) {
            throw new BrokerStartException(
                    Reason.DIRECTORY_NOT_USABLE, e.getMessage() + " directory=" + config.directory(), e);
        } catch (IllegalStateException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new BrokerStartException(
                    Reason.JOURNAL_DAMAGED,
                    "broker cannot recover from its journal: directory=" + config.directory() + " cause="
                            + e.getMessage(),
                    e);
        }
        if (config.isUnintentionallyOpen()) {
            LOGGER.warn(
                    "authentication is disabled, any client that reaches this address has all permissions: host={}."
                            + " Configure users, or set anonymous=true if this is intended",
                    listeners.host());
        }
        if (node != null) {
            node.ports().pause();
        }
        listen(tls);
        rowTypes.start();
        if (site != null) {
            site.serveOn(transport, () -> stopAsync(ErrorCode.BROKER_CLOSING, "this site is no longer the primary"));
        }
    }

    /** Blocks while the broker is a follower, or its site is not the primary. */
    private CoreRecovery recover(CoreSettings settings) throws JournalOpenException {
        CoreRecovery recovery = new CoreRecovery(settings, this::openJournal, clock());
        if (node != null && node.site().isPresent()) {
            LocalSite local = node.site().get();
            site = local.attach(recovery.openSite(
                    local.settings(recovery.isEmpty()),
                    cluster == null ? () -> EffectsSchemaVersions.SUPPORTED : cluster::commonEffectsVersion,
                    System::nanoTime,
                    () -> new SecureRandom().nextLong(1, Long.MAX_VALUE)));
            if (failure.get() != null) {
                // The thread that stops the broker may have found no site to close.
                site.abort();
            }
            site.awaitServing();
        }
        return recovery;
    }

    private void startCore(BrokerCore core) {
        if (config.isDurable()) {
            core.openIndexes(config.journalConfig().directory());
        }
        if (cluster != null) {
            core.limitFormatTo(cluster::commonEffectsVersion);
            core.resumeNumbersAfter(cluster.formerLeaderMs());
            core.attach(cluster.consensus());
        }
        if (reloader != null) {
            core.setReloader(reloader::reloadOnRequest);
            reloader.start(core::changeUsers);
        }
        core.setReloadErrors(() -> reloadErrors.errors(reloader == null ? "" : reloader.error()));
        supervisedShard = core.supervisedShard();
        supervisedShard.setAbsentGateways(
                BrokerGateways.otherThan(listeners.gateways().ports().keySet()));
        core.compactor().setAmpleLengthFactor(config.storage().compactionFactor());
        core.sorter().setDelay(config.storage().sortDelayMs());
        transport.start(core);
        core.startScrubber(config.storage().scrubRate());
        if (reloader != null) {
            reloader.catchUp();
        }
    }

    private CoreSettings coreSettings() {
        return new CoreSettings(
                        config.limits(),
                        config.resumeGraceMs(),
                        config.isDurable(),
                        config.storage().durability(),
                        config.destinations(),
                        users(),
                        config.xa(),
                        cluster == null ? CoreSettings.MAX_HEARTBEAT_MS : CoreSettings.CLUSTER_HEARTBEAT_MS,
                        shares.core().heap(),
                        CoreSettings.REJECTION_LIMIT,
                        pageFile == null
                                ? QueueMemorySettings.UNPAGED
                                : QueueMemorySettings.of(
                                        config.queueCache(), shares.core().heap(), pageFile),
                        Protocol.MAX_FRAME_LENGTH)
                .withShardRequired(config.storage().isShardRequired());
    }

    private void rejectUnusableDirectory() throws BrokerStartException {
        Optional<String> problem = config.isDurable() ? whyUnusable(config.directory()) : Optional.empty();
        if (problem.isPresent()) {
            throw new BrokerStartException(Reason.DIRECTORY_NOT_USABLE, problem.get());
        }
    }

    private Optional<String> whyUnusable(Path directory) {
        try {
            if (cluster == null && ResyncJournalFile.isOfClusterNode(directory)) {
                // A single broker would deliver messages that the cluster delivers too, and make this replica diverge.
                return Optional.of(
                        "this is the directory of a cluster node; start it with cluster.members, or convert it with"
                                + " epona cluster detach: directory=" + directory);
            }
            return DataDirectoryLayout.whyUnusable(directory);
        } catch (UncheckedIOException e) {
            return Optional.of(FileErrors.describe(e.getCause()));
        } catch (IOException e) {
            return Optional.of(FileErrors.describe(e));
        }
    }

    private UsersAndPermissionsReloader openAccess() throws BrokerStartException {
        try {
            return config.accessFiles()
                    .map(files -> new UsersAndPermissionsReloader(files, this::lastValidUsers, transport))
                    .orElse(null);
        } catch (IllegalArgumentException e) {
            throw BrokerStartException.invalidSetting(e);
        }
    }

    /** The users of a node's last valid files; empty for a single broker. */
    private Optional<Users> lastValidUsers() {
        return node == null ? Optional.empty() : node.users().current();
    }

    private EpochClock clock() {
        return cluster == null ? SystemEpochClock.INSTANCE : cluster.clock();
    }

    private Journal openJournal(JournalRecoveryHandler onRecovered) throws JournalOpenException {
        if (cluster != null) {
            journal = cluster.open(config.journalConfig(), onRecovered, transport);
            if (isClosed.get()) {
                // 1. The node lost leadership right after its election. 2. The thread that stopped the broker found no
                // journal to close.
                closeJournal();
            }
        } else if (config.isDurable()) {
            journal = SegmentJournal.open(config.journalConfig(), onRecovered, transport);
        } else {
            journal = new VolatileJournal(transport);
        }
        return journal;
    }

    /** @param tls null for none */
    private void listen(SSLContext tls) throws BrokerStartException {
        if (listeners.vmName() != null && !transport.listenInVm(listeners.vmName())) {
            throw new BrokerStartException(
                    Reason.ADDRESS_NOT_AVAILABLE, "name in use in this JVM: vmName=" + listeners.vmName());
        }
        boolean isPlain = tls == null || listeners.tlsPort() != null;
        if (listeners.usesTcp()) {
            port = listen(listeners.port(), isPlain ? null : tls);
            if (tls != null) {
                tlsPort = isPlain ? listen(listeners.tlsPort(), tls) : port;
            }
        }
        for (Map.Entry<String, Integer> gateway : listeners.gateways().ports().entrySet()) {
            GatewaySettings settings = new GatewaySettings(
                    address(gateway.getValue()),
                    tls,
                    !isPlain,
                    shares.socketLimit(),
                    shares.bufferBytes(),
                    config.limits().messageSize(),
                    listeners.gateways().stompOrigins(),
                    listeners.gateways().timeouts(gateway.getKey()),
                    listeners.gateways().detachesOnAckTimeout(gateway.getKey()));
            gateways.start(gateway.getKey(), settings);
        }
    }

    private InetSocketAddress address(int wantedPort) throws BrokerStartException {
        InetSocketAddress address = new InetSocketAddress(listeners.host(), wantedPort);
        if (address.isUnresolved()) {
            throw new BrokerStartException(
                    Reason.ADDRESS_NOT_AVAILABLE, "host name not known: host=" + listeners.host());
        }
        return address;
    }

    private int listen(int wantedPort, SSLContext tls) throws BrokerStartException {
        InetSocketAddress address = address(wantedPort);
        try {
            return tls == null ? transport.listen(address) : transport.listen(address, tls);
        } catch (IOException e) {
            String where = "host=" + listeners.host() + " port=" + wantedPort;
            throw new BrokerStartException(
                    Reason.ADDRESS_NOT_AVAILABLE, "cannot listen: " + where + " cause=" + e.getMessage(), e);
        }
    }

    /** Returns the URI for clients in other processes, or the in-JVM URI if TCP is disabled. */
    public String uri() {
        return listeners.usesTcp() ? uri(port) : vmUri();
    }

    /**
     * Returns the URI for TLS clients; empty if TLS is disabled. Equals {@link #uri()} if the broker accepts only TLS.
     */
    public Optional<String> tlsUri() {
        return tlsPort == 0 ? Optional.empty() : Optional.of(uri(tlsPort));
    }

    private String uri(int ofPort) {
        String host = listeners.host().indexOf(':') >= 0 ? "[" + listeners.host() + "]" : listeners.host();
        return (ofPort == tlsPort ? "epona+tls://" : "epona://") + host + ":" + ofPort;
    }

    /**
     * Returns the URI for clients in this JVM.
     *
     * @throws IllegalStateException if the broker has no {@code vmName}
     */
    public String vmUri() {
        if (listeners.vmName() == null) {
            throw new IllegalStateException("broker has no vmName");
        }
        return "vm://" + listeners.vmName();
    }

    /**
     * Returns a URI with which code in this JVM reads reports and metrics without credentials, as a user with the role
     * {@code monitor}. The broker accepts such connections only after the first call.
     */
    public String monitorVmUri() {
        return "vm://" + transport.listenForMonitor();
    }

    /**
     * Returns the current users and permissions, see {@link Users#decide}. Do not cache the result: a reload replaces
     * it.
     */
    public Users users() {
        return reloader == null ? Users.none() : reloader.users();
    }

    /**
     * Reloads users and permissions, as the broker does automatically shortly after their files change. Blocks until
     * they are applied: revoked permissions are denied from then on, and removed users are disconnected.
     *
     * @throws IllegalArgumentException if a file is invalid; the message names the file and line, and nothing is
     *     changed
     * @throws IllegalStateException if the broker has no users file
     */
    public void reload() {
        if (reloader == null) {
            throw new IllegalStateException("nothing to reload: broker has no users file");
        }
        String problem = reloader.reload(ReloadOrigin.PROCESS);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /**
     * Starts sampling message rates, depth and fsync latency for the report {@code metricsHistory}, which keeps the
     * latest 360 samples in memory. A second call changes the interval.
     *
     * @throws IllegalArgumentException if the interval is shorter than a millisecond
     */
    public void sampleMetrics(Duration interval) {
        if (interval.toMillis() < 1) {
            throw new IllegalArgumentException("interval must be at least 1 ms: interval=" + interval);
        }
        transport.sampleMetrics(interval.toMillis());
    }

    /** Returns the argument for a {@code ShardSupervisor}, which an embedded broker does not run by itself. */
    public SupervisedShard supervisedShard() {
        return supervisedShard;
    }

    /** Returns the TCP port; 0 if TCP is disabled. */
    public int port() {
        return port;
    }

    /** Returns the port for AMQP 1.0 clients; 0 if that gateway is off. */
    public int amqpPort() {
        return gateways.port(BrokerGateways.AMQP);
    }

    /** Returns the port for STOMP clients; 0 if that gateway is off. */
    public int stompPort() {
        return gateways.port(BrokerGateways.STOMP);
    }

    /** Returns the data directory; empty for an in-memory broker. */
    public Optional<Path> dataDirectory() {
        return Optional.ofNullable(config.directory());
    }

    /** Whether the broker was closed, or has failed and is closing itself. */
    public boolean isClosed() {
        return isClosed.get();
    }

    /** Whether the broker is running and its event loop responds. Blocks for at most the timeout. */
    public boolean responds(long timeoutMs) {
        return !isClosed.get() && failure.get() == null && transport.responds(timeoutMs);
    }

    /** Whether the disk is so full that the broker confirms nothing until it has more space. */
    public boolean isWaitingForDiskSpace() {
        return journal instanceof SegmentJournal files && files.isWaitingForSpace();
    }

    /** Blocks until the broker is closed or has failed. */
    public void awaitEnd() throws InterruptedException {
        end.await();
    }

    /** Returns the cause if the broker has failed. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Stops the broker, because it can no longer confirm anything safely. */
    private void onFailed(Throwable cause) {
        if (!failure.compareAndSet(null, cause)) {
            return;
        }
        if (site != null) {
            site.abort();
        }
        if (cause instanceof LeadershipLostException) {
            LOGGER.info("broker is stopping, this node is no longer the leader");
            stopAsync(ErrorCode.BROKER_CLOSING, "this node is no longer the leader");
        } else {
            LOGGER.error("broker failed and is stopping: cause={}", cause.toString(), cause);
            stopAsync(ErrorCode.JOURNAL_FAILED, "the broker failed");
        }
    }

    private void stopAsync(ErrorCode code, String reason) {
        new Thread(() -> stop(code, reason), "epona-broker-stop").start();
    }

    /** Closes all connections, makes all data durable and releases the data directory. Idempotent. */
    @Override
    public void close() {
        boolean isBare = NettyThreadLocalCleaner.areNone();
        try {
            stop(ErrorCode.BROKER_CLOSING, "the broker is being stopped");
            end.await();
            AsyncLogger.flush();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            NettyThreadLocalCleaner.clear(isBare);
        }
    }

    private void stop(ErrorCode code, String reason) {
        if (isClosed.compareAndSet(false, true)) {
            try {
                gateways.closePorts();
                if (supervisedShard != null) {
                    supervisedShard.stop();
                }
                transport.stop(code, reason);
                // After the core, whose Disconnect frames tell the gateways' clients why.
                gateways.close();
                reloadErrors.close();
                if (reloader != null) {
                    reloader.close();
                }
                closeSite();
                closeJournal();
                rowTypes.close();
            } finally {
                if (pageFile != null) {
                    pageFile.close();
                }
                end.countDown();
            }
        }
    }

    /** A switchover or a shutdown ships the rest of the log before the journal is closed. */
    private void closeSite() {
        try (SiteAgentRunner closing = site) {
            if (closing != null) {
                closing.finish(transport::awaitExit);
            }
        } catch (JournalOpenException | RuntimeException e) {
            onFailed(e);
        }
    }

    private void closeJournal() {
        try {
            if (journal != null) {
                journal.close();
            }
        } catch (JournalFailedException e) {
            if (failure.compareAndSet(null, e)) {
                LOGGER.error("journal failed while the broker was being stopped: cause={}", e.toString(), e);
            }
        }
    }
}
