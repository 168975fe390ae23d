package io.epona.broker;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.Place;
import io.epona.broker.replica.Replica;
import io.epona.broker.users.Users;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of several brokers that are one: they agree on all that they store, one of them serves, and another takes over when that
 * one is gone. Clients name all of them in their URI.
 *
 * <p>Thread-safe.
 */
public final class BrokerNode implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(BrokerNode.class);

    private final BrokerBuilder settings;
    private final Replica replica;
    private final NodeUsers users;
    private final Consumer<EponaBroker> onServing;
    private final CountDownLatch end = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "epona-node");
    private EponaBroker serving;
    private boolean isClosed;
    private volatile Throwable failure;

    private BrokerNode(BrokerBuilder settings, Replica replica, Consumer<EponaBroker> onServing) {
        this.settings = settings.replica(replica);
        this.replica = replica;
        this.users = new NodeUsers(settings);
        this.onServing = onServing;
    }

    /**
     * Starts a node, which follows until it is elected.
     *
     * @param settings the same on all nodes, but for directory and address
     * @param agreement with the other nodes; closed with this one
     * @param onServing is given the broker each time this node begins to serve
     */
    public static BrokerNode start(BrokerBuilder settings, Agreement agreement, Consumer<EponaBroker> onServing) {
        BrokerNode node = new BrokerNode(settings, new Replica(agreement, settings.scrubRate()), onServing);
        node.thread.start();
        return node;
    }

    private void run() {
        rehearse();
        try {
            while (serve()) {
                LOGGER.info("node follows again");
            }
        } catch (BrokerStartException | RuntimeException | InterruptedException e) {
            fail(e);
        } finally {
            users.close();
            replica.close();
            end.countDown();
        }
    }

    /** Loads what a broker needs, or applications would wait for that when this node takes over. */
    private static void rehearse() {
        try {
            EponaBroker.builder().inMemory().port(0).start().close();
        } catch (BrokerStartException e) {
            LOGGER.debug("no rehearsal: cause={}", e.getMessage());
        }
    }

    /** Follows, then serves until another node does; false if that was all. */
    private boolean serve() throws BrokerStartException, InterruptedException {
        int lossCount = replica.lossCount();
        EponaBroker broker;
        try {
            broker = settings.start();
        } catch (BrokerStartException | RuntimeException e) {
            if (replica.resyncAfter(e) || replica.lossCount() > lossCount) {
                // Its files are damaged, or it was deposed before it could serve anybody.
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
        if (!broker.failure().map(replica::resyncAfter).orElse(false) && replica.lossCount() == lossCount) {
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

    /** The broker while this node serves. */
    public synchronized Optional<EponaBroker> serving() {
        return Optional.ofNullable(serving).filter(broker -> broker.failure().isEmpty());
    }

    /** The cluster as this node sees it; empty if its {@link Agreement} gives no view. Never blocks. */
    public Optional<ClusterView> view() {
        return replica.agreement().view();
    }

    /** The users and permissions in force, also on a follower; empty if their files have never been valid. */
    public Optional<Users> users() {
        return serving()
                .filter(broker -> !broker.isClosed())
                .map(EponaBroker::users)
                .or(users::current);
    }

    /** The last batch of records that the nodes have agreed on and this one has: the same on all of them when nothing happens. */
    public Place place() {
        return replica.place();
    }

    /** Waits until the node was closed or has failed. */
    public void awaitEnd() throws InterruptedException {
        end.await();
    }

    /** What ended the node if it failed. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Stops in good order: a node that serves finishes what it has begun, and the others elect the next. */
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
        replica.close();
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
