package io.epona.broker;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.LeaderFollowerStateMachine;
import io.epona.broker.replica.Place;
import io.epona.broker.security.reload.FollowerAccessControl;
import io.epona.broker.security.reload.ReloadErrorMonitor;
import io.epona.broker.users.Users;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.tls.ReloadingSslContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One node of a replicated cluster. The nodes replicate the journal, the leader serves clients, and a follower takes
 * over when the leader fails. Clients list all nodes in their URI.
 *
 * <p>Thread-safe.
 */
public final class BrokerNode implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BrokerNode.class);

    private final BrokerConfig config;
    private final LeaderFollowerStateMachine stateMachine;
    private final FollowerAccessControl users = new FollowerAccessControl();
    private final Consumer<EponaBroker> onServing;
    private final CountDownLatch end = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "epona-node");
    /** Set before the thread starts. */
    private ClusterReplica replica;

    private EponaBroker serving;
    private boolean isClosed;
    private volatile Throwable failure;

    private BrokerNode(BrokerConfig config, LeaderFollowerStateMachine stateMachine, Consumer<EponaBroker> onServing) {
        this.stateMachine = stateMachine;
        this.config = config;
        this.onServing = onServing;
    }

    /**
     * Starts a node, which is a follower until it is elected. If its users, permissions or certificate are invalid, its memory is too small, or a gateway is missing, it has
     * {@linkplain #failure failed} on return.
     *
     * @param builder the same on all nodes, except for directory and address
     * @param agreement the consensus module; closed together with this node
     * @param onServing receives the broker each time this node starts serving as leader
     */
    public static BrokerNode start(BrokerBuilder builder, Agreement agreement, Consumer<EponaBroker> onServing) {
        BrokerConfig config = builder.config();
        long scrubRate = config.storage().scrubRate();
        BrokerNode node = new BrokerNode(config, new LeaderFollowerStateMachine(agreement, scrubRate), onServing);
        node.openFiles();
        node.thread.start();
        return node;
    }

    /** Runs on the caller's thread, so that the caller sees a failure before it reports the node as started. */
    private void openFiles() {
        try {
            config.checkMemory();
            config.listeners().gateways().check();
            ReloadingSslContext tls = config.listeners().newTlsContext();
            replica = new ClusterReplica(stateMachine, users, tls);
            List<Supplier<String>> checks = config.reloadChecks(tls);
            users.start(config.accessFiles());
            stateMachine
                    .consensus()
                    .reportReloadErrors(() -> ReloadErrorMonitor.join(
                            users.error(), checks.stream().map(Supplier::get).toList()));
        } catch (BrokerStartException e) {
            fail(e);
        } catch (IllegalArgumentException e) {
            fail(BrokerStartException.invalidSetting(e));
        }
    }

    private void run() {
        warmUp();
        try {
            while (failure == null && serve()) {
                LOGGER.info("node is a follower again");
            }
        } catch (BrokerStartException | RuntimeException | InterruptedException e) {
            fail(e);
        } finally {
            users.close();
            stateMachine.close();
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
    private boolean serve() throws BrokerStartException, InterruptedException {
        int lossCount = stateMachine.lossCount();
        EponaBroker broker;
        try {
            broker = EponaBroker.start(config, replica);
        } catch (BrokerStartException | RuntimeException e) {
            if (stateMachine.resyncAfter(e) || stateMachine.lossCount() > lossCount) {
                // The node's files are damaged, or it lost leadership before it could serve.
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
        if (!broker.failure().map(stateMachine::resyncAfter).orElse(false) && stateMachine.lossCount() == lossCount) {
            broker.failure().ifPresent(this::fail);
            return false;
        }
        return true;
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
        return Optional.ofNullable(serving).filter(broker -> broker.failure().isEmpty());
    }

    /** Returns the cluster as this node sees it; empty if its {@link Agreement} provides no view. Never blocks. */
    public Optional<ClusterView> view() {
        return stateMachine.consensus().view();
    }

    /** Whether the node's consensus thread has made no progress for this long, in any role. Never blocks. */
    public boolean isStalled(long durationMs) {
        return stateMachine.consensus().isStalled(durationMs);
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
        return stateMachine.batchId();
    }

    /** Returns {@link #batchId} in the type that {@link Agreement} uses. */
    public Place place() {
        return Place.of(batchId());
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
        if (served != null) {
            served.close();
        }
        stateMachine.close();
        try {
            end.await();
            AsyncLogger.flush();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
