package io.epona.broker;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.LeaderFollowerStateMachine;
import io.epona.broker.security.reload.FollowerAccessControl;
import io.epona.broker.security.reload.ReloadErrorMonitor;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.NodeStop;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.site.link.SiteLink;
import io.epona.broker.users.Users;
import io.epona.journal.timing.DurationHistogram;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.tls.ReloadingSslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.SystemEpochClock;

/**
 * One node of a replicated cluster. The nodes replicate the journal, the leader serves clients, and a follower takes
 * over when the leader fails. Clients list all nodes in their URI.
 *
 * <p>A single broker that has a {@linkplain BrokerBuilder#site second site} is a node too: it serves only while its
 * site is the primary.
 *
 * <p>Thread-safe.
 */
public final class BrokerNode implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BrokerNode.class);
    private static final long START_POLL_MS = 10;

    private final BrokerConfig config;
    private final Optional<LeaderFollowerStateMachine> cluster;
    private final Optional<LocalSite> site;
    private final FollowerAccessControl users = new FollowerAccessControl();
    private final Consumer<EponaBroker> onServing;
    private final CountDownLatch end = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "epona-node");
    /** Set before the thread starts. */
    private NodeState state;
    /** Likewise. */
    private Optional<SiteLink> link = Optional.empty();

    private EponaBroker serving;
    private boolean isClosed;
    private volatile Throwable failure;

    private BrokerNode(
            BrokerConfig config, Optional<LeaderFollowerStateMachine> cluster, Consumer<EponaBroker> onServing) {
        this.cluster = cluster;
        this.site = Optional.ofNullable(config.storage().site())
                .filter(_ -> config.directory() != null)
                .map(settings -> new LocalSite(
                        settings,
                        config.storage().siteSettingHashes(),
                        config.storage().scrubRate(),
                        config.directory(),
                        config.listeners()::probePorts));
        this.config = config;
        this.onServing = onServing;
    }

    /**
     * Starts a node, which is a follower until it is elected. If its users, permissions or certificate are invalid, its
     * memory is too small, a gateway is missing, or it has users but does not
     * {@linkplain Agreement#requireTrustedPeers trust its peers}, it has {@linkplain #failure failed} on return.
     *
     * @param builder the same on all nodes, except for directory and address
     * @param agreement the consensus module; closed together with this node
     * @param onServing receives the broker each time this node starts serving as leader
     */
    public static BrokerNode start(BrokerBuilder builder, Agreement agreement, Consumer<EponaBroker> onServing) {
        BrokerConfig config = builder.config();
        long scrubRate = config.storage().scrubRate();
        return new BrokerNode(config, Optional.of(new LeaderFollowerStateMachine(agreement, scrubRate)), onServing)
                .begin();
    }

    /** Likewise, for a single broker that has a {@linkplain BrokerBuilder#site second site}. */
    public static BrokerNode start(BrokerBuilder builder, Consumer<EponaBroker> onServing) {
        return new BrokerNode(builder.config(), Optional.empty(), onServing).begin();
    }

    private BrokerNode begin() {
        openFiles();
        thread.start();
        return this;
    }

    /** Runs on the caller's thread, so that the caller sees a failure before it reports the node as started. */
    private void openFiles() {
        try {
            config.checkMemory();
            if (config.checksCredentials()) {
                consensus().ifPresent(Agreement::requireTrustedPeers);
            }
            config.listeners().gateways().check();
            ReloadingSslContext tls = config.listeners().newTlsContext();
            state = new NodeState(cluster, site, users, tls, new ClientPortProbe(config.listeners()));
            consensus().ifPresent(agreement -> agreement.reportClientPorts(state.ports()::run));
            List<Supplier<String>> checks = config.reloadChecks(tls);
            users.start(config.accessFiles());
            Supplier<String> fileCheck = () -> ReloadErrorMonitor.join(
                    users.error(), checks.stream().map(Supplier::get).toList());
            site.ifPresent(local -> local.setFileCheck(fileCheck));
            openSiteLink(tls);
            consensus().ifPresent(agreement -> agreement.reportReloadErrors(fileCheck));
        } catch (BrokerStartException e) {
            fail(e);
        } catch (IllegalArgumentException e) {
            fail(BrokerStartException.invalidSetting(e));
        }
    }

    private void openSiteLink(ReloadingSslContext tls) throws BrokerStartException {
        ListenerConfig.SitePort port = config.listeners().site();
        if (site.isEmpty()) {
            return;
        } else if (port == null) {
            throw BrokerStartException.invalidSetting("a broker with a second site needs a siteLink");
        }
        String host = config.listeners().host();
        try {
            link = Optional.of(new SiteLink(
                    site.get(),
                    new InetSocketAddress(host, port.port()),
                    tls,
                    () -> users().orElseThrow(),
                    port.partner(),
                    new NodeSiteCluster(consensus())));
        } catch (IOException e) {
            throw new BrokerStartException(
                    BrokerStartException.Reason.ADDRESS_NOT_AVAILABLE,
                    "cannot listen on the site port: host=" + host + " port=" + port.port() + " cause="
                            + e.getMessage(),
                    e);
        }
        if (config.isUnintentionallyOpen()) {
            LOGGER.warn(
                    "authentication is disabled, anyone who reaches the site port can read all messages and change the site's role: host={} port={}",
                    host,
                    port.port());
        }
    }

    private void run() {
        warmUp();
        try {
            while (failure == null && serve()) {
                LOGGER.info(cluster.isPresent() ? "node is a follower again" : "site reopens its journal");
            }
        } catch (BrokerStartException | IOException | RuntimeException | InterruptedException e) {
            fail(e);
        } finally {
            link.ifPresent(SiteLink::close);
            users.close();
            cluster.ifPresent(LeaderFollowerStateMachine::close);
            end.countDown();
        }
    }

    /** Warms up the broker's classes, so that applications do not wait for class loading during a failover. */
    private static void warmUp() {
        try {
            EponaBroker.builder().inMemory().port(0).start().close();
        } catch (BrokerStartException e) {
            LOGGER.debug("warm-up failed: cause={}", e.getMessage());
        }
    }

    /** Runs as follower, then as leader until leadership is lost. Returns false if the node is to stop. */
    private boolean serve() throws BrokerStartException, IOException, InterruptedException {
        state.ports().resume();
        int lossCount = lossCount();
        EponaBroker broker;
        try {
            broker = EponaBroker.start(config, state);
        } catch (BrokerStartException | RuntimeException e) {
            if (restartsAfter(Optional.of(e), lossCount)) {
                return true;
            }
            throw e;
        }
        if (enter(broker)) {
            onServing.accept(broker);
        } else {
            broker.close();
        }
        broker.awaitEnd();
        if (restartsAfter(broker.failure(), lossCount)) {
            return true;
        }
        broker.failure().ifPresent(this::fail);
        return false;
    }

    private int lossCount() {
        return cluster.map(LeaderFollowerStateMachine::lossCount).orElse(0);
    }

    /**
     * Whether a broker has ended because the node's files are damaged, it has lost the leadership, or its site changes
     * roles.
     */
    private boolean restartsAfter(Optional<Throwable> cause, int formerLossCount) throws IOException {
        boolean isRoleChange = site.isPresent() && site.get().detach(SystemEpochClock.INSTANCE.time());
        if (cluster.flatMap(member -> cause.map(member::resyncAfter)).orElse(false) || lossCount() > formerLossCount) {
            return true;
        }
        if (isRoleChange) {
            // A journal is opened for writing only at the start of a term.
            consensus().ifPresent(Agreement::stepDown);
        }
        return isRoleChange;
    }

    private Optional<Agreement> consensus() {
        return cluster.map(LeaderFollowerStateMachine::consensus);
    }

    /**
     * Returns the site's status of about the last half second; empty without a second site. It is
     * {@link SiteStatus#UNKNOWN} on a follower and during recovery. Never blocks.
     */
    @SuppressWarnings("exports")
    public Optional<SiteStatus> siteStatus() {
        return site.map(LocalSite::lastStatus);
    }

    private synchronized boolean enter(EponaBroker broker) {
        serving = broker;
        return !isClosed;
    }

    private synchronized void fail(Throwable cause) {
        if (!isClosed) {
            failure = cause;
        }
    }

    /** Returns the broker while this node is the serving leader. */
    public synchronized Optional<EponaBroker> serving() {
        return Optional.ofNullable(serving)
                .filter(broker -> broker.failure().isEmpty() && (site.isEmpty() || !broker.isClosed()));
    }

    /** Returns the cluster as this node sees it; empty if its {@link Agreement} provides no view. Never blocks. */
    public Optional<ClusterView> view() {
        return consensus().flatMap(Agreement::view);
    }

    /** Returns the durations of the writes and fsyncs of the node's Raft log; empty without a cluster. Never blocks. */
    public Optional<DurationHistogram> syncTimes() {
        return consensus().map(Agreement::syncTimes);
    }

    /** False for a single broker that has a second site. */
    public boolean isClustered() {
        return cluster.isPresent();
    }

    /**
     * Whether the node's consensus thread, in any role, or the thread of a standby has made no progress for this long.
     * Never blocks.
     */
    public boolean isStalled(long durationMs) {
        return consensus().filter(agreement -> agreement.isStalled(durationMs)).isPresent()
                || site.filter(local -> local.isStalled(durationMs)).isPresent();
    }

    /** Returns the current users and permissions, also on a follower; empty if their files have never been valid. */
    public Optional<Users> users() {
        return serving()
                .filter(broker -> !broker.isClosed())
                .map(EponaBroker::users)
                .or(users::current);
    }

    /**
     * Returns the last committed batch of records that this node has. It is the same on all nodes of an idle cluster.
     */
    public BatchId batchId() {
        return cluster.map(LeaderFollowerStateMachine::batchId).orElse(BatchId.START);
    }

    /**
     * Blocks until the node has its directory and its port for other nodes, or waits for a late address. It may not
     * serve yet, since that can take other machines.
     *
     * @return false if the node has failed or was closed instead
     */
    public boolean awaitStart() throws InterruptedException {
        while (!consensus()
                .map(Agreement::hasStarted)
                .orElseGet(() -> site.map(LocalSite::hasAgent).orElse(true))) {
            if (end.await(START_POLL_MS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        return failure == null;
    }

    /** Blocks until the node is closed or has failed. */
    public void awaitEnd() throws InterruptedException {
        end.await();
    }

    /** Returns the cause if the node has failed. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Shuts down gracefully: a leader finishes the work in progress, and the other nodes elect a new one. */
    @Override
    public void close() {
        EponaBroker served;
        synchronized (this) {
            isClosed = true;
            served = serving;
        }
        site.filter(_ -> isClustered()).ifPresent(this::linger);
        if (served != null) {
            // With a second site, the leader has yet to end the log that it ships.
            cluster.filter(_ -> site.isEmpty()).ifPresent(LeaderFollowerStateMachine::resignEarly);
            served.close();
        }
        site.ifPresent(LocalSite::close);
        cluster.ifPresent(LeaderFollowerStateMachine::close);
        try {
            end.await();
            AsyncLogger.flush();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void linger(LocalSite local) {
        try {
            Supplier<NodeStop> notice = () -> view().map(BrokerNode::stopOf).orElse(NodeStop.UNKNOWN_NODE);
            end.await(local.beginLinger(notice), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static NodeStop stopOf(ClusterView view) {
        long reachable = view.members().stream()
                .filter(member -> member.role() != ClusterView.Role.UNREACHABLE)
                .mapToLong(member -> 1L << member.node())
                .sum();
        return new NodeStop(1L << view.node(), reachable, view.quorum());
    }
}
