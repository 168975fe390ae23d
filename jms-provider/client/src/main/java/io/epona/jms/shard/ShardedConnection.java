package io.epona.jms.shard;

import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.ConnectionListener;
import io.epona.jms.link.ResumableConnection;
import io.epona.jms.link.ShardListener;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.link.TemporaryDestinationRegistry;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.SessionLink;
import io.epona.jms.xa.ResourceManagerIds;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardPromotion;
import io.epona.protocol.shard.SharedUse;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The links of one connection: first to the broker that the URI names, then to each shard in its map. One that is down
 * does not hold up the others. The connection fails when any link fails permanently, or all are overdue without
 * {@link UriOption#RESUME_FOREVER}. Any thread; blocking methods are marked.
 */
public final class ShardedConnection {
    private static final int MAX_UNSHARED = 10_000;

    private final BrokerUriAndCredentials target;
    private final SharedClientResources resources;
    private final ConnectionListener listener;
    private final Link entry;
    private final DuplicateIdKeys idKeys = new DuplicateIdKeys();
    private final ResourceManagerIds.Member member = this::endpoint;
    private final Set<ShardedSession> sessions = Collections.synchronizedSet(new LinkedHashSet<>());
    /** The link to each shard. The list is replaced on the event loop, under the monitor. */
    private volatile List<Link> links;

    private volatile Topology topology;
    private volatile String clientId;
    private volatile boolean isReady;
    private volatile boolean isAdministrative;
    private volatile ErrorCodeAndText failure;
    /** Null until the handshake is complete. */
    private volatile ResourceManagerIds.Id resourceManagerId;
    /** Set under the monitor. */
    private volatile boolean isClosed;

    /** The link to one shard. Event loop only, except for its number, its first attempt and {@link #confirmAlone}. */
    private final class Link implements ShardListener {
        private final FirstAttempt firstAttempt = new FirstAttempt(resources);
        private ResumableConnection connection;
        private volatile int shard;
        /** The shard's address in the map; null until the first link has received a map. */
        private String address;

        private boolean isOverdue;

        /** The destinations that other shards have created while this one was unreachable. */
        private final Set<SharedUse> unshared = new LinkedHashSet<>();
        /**
         * A map that cannot be applied until this shard has announced the versions before it; usually null. See
         * {@link #followAddresses}.
         */
        private ShardMap deferred;
        /** The version of the last map that this shard has announced; 0 for none. */
        private volatile long announcedVersion;

        @Override
        public int shard() {
            return shard;
        }

        @Override
        public ShardMap map() {
            return topology == null ? null : topology.map();
        }

        @Override
        public void onMap(int ownShard, ShardMap map) {
            if (map() == null && ownShard != 0 && isReady) {
                fail(new ErrorCodeAndText(
                        ErrorCode.WRONG_SHARD, "broker has joined a deployment, connect again: shard=" + ownShard));
                return;
            } else if (map() == null) {
                shard = ownShard;
                address = map.addresses().get(ownShard);
            }
            announcedVersion = map.version();
            if (map() == null || map.version() > map().version()) {
                apply(map);
            }
            resources.silentShards().remove(map.id(), ownShard);
            confirmMap();
        }

        /**
         * Confirms this shard's map without waiting for the other links. That is for connections without consumers and
         * sends, which must not hold up a move: an administrator's, or a closed one that an XA branch still needs.
         */
        private void confirmAlone() {
            if (announcedVersion != 0 && connection.isResumed()) {
                connection.confirmMap(announcedVersion);
            }
        }

        @Override
        public void onResolution(BranchResolution resolution) {
            ResumableConnection to = topology.links().get(resolution.to());
            if (to != null) {
                to.relay(resolution);
            }
        }

        @Override
        public void onResolution(HoldResolution resolution) {
            ResumableConnection to = topology.links().get(resolution.to());
            if (to != null && to.isConnected()) {
                to.relay(resolution);
            }
        }

        @Override
        public void onSharedUse(SharedUse use) {
            for (Link link : links) {
                if (link.shard == use.to() && link.connection.isResumed()) {
                    link.connection.relay(use);
                } else if (link.shard == use.to() && use.isCreation() && link.unshared.size() < MAX_UNSHARED) {
                    link.unshared.add(use);
                }
            }
        }

        @Override
        public void onAttemptEnded(boolean isConnected) {
            if (isConnected) {
                unshared.forEach(use -> connection.relay(use));
                unshared.clear();
            }
            isOverdue &= !isConnected;
            if (!isConnected && deferred != null) {
                // The link is in the middle of a state change, and must not be failed from here.
                EventLoops.execute(connection.loop(), this::applyDeferred);
            }
            firstAttempt.end();
            confirmMap();
        }

        private void applyDeferred() {
            ShardMap waiting = deferred;
            deferred = null;
            if (waiting != null && failure == null && !isClosed && waiting.version() > map().version()) {
                apply(waiting);
            }
        }

        /**
         * Fails the connection if it cannot resume at the promoted site. An administrative connection cannot, because
         * its move could store a transfer there that it has taken from the old site. Nor can a connection whose map is
         * later than that site's.
         */
        @Override
        public void onReplaced(ShardPromotion promotion) {
            if (failure == null && map() != null && (isAdministrative || map().version() > promotion.mapVersion())) {
                fail(new ErrorCodeAndText(
                        ErrorCode.SITE_SUPERSEDED,
                        "the shards have been promoted by force, confirmed work may be lost; connect again: shard="
                                + shard));
            }
        }

        @Override
        public boolean onOverdue() {
            isOverdue = true;
            return !links.stream().allMatch(link -> link.isOverdue);
        }

        @Override
        public void onFailed(ErrorCodeAndText reason) {
            // The entry link can fail before the constructor has got it.
            if (connection != null && links.contains(this)) {
                // A rejected login or certificate would otherwise seem to be the fault of the broker in the URI.
                boolean isClear = this == entry || reason.code() == ErrorCode.WRONG_SHARD;
                abort(isClear ? reason : new ErrorCodeAndText(reason.code(), reason.text() + " shard=" + shard));
            }
        }
    }

    /** Connects like {@link ResumableConnection#connect}. */
    public ShardedConnection(
            BrokerUriAndCredentials target, SharedClientResources resources, ConnectionListener listener)
            throws JMSException {
        this.target = target;
        this.resources = resources;
        this.listener = listener;
        entry = new Link();
        entry.firstAttempt.end();
        links = List.of(entry);
        entry.connection =
                ResumableConnection.connect(target, resources, isRouting() ? entry : ShardListener.NONE, listener);
        topology = Topology.of(entry.connection);
    }

    /**
     * Connects without a client id, and blocks until each shard has been tried once. The next call reports a later
     * failure.
     */
    public static ShardedConnection open(BrokerUriAndCredentials target, SharedClientResources resources)
            throws JMSException {
        return open(target, resources, false);
    }

    /** Like {@link #open}, for a caller that neither sends nor consumes. No move waits for it to reach all shards. */
    public static ShardedConnection openAdministrative(BrokerUriAndCredentials target, SharedClientResources resources)
            throws JMSException {
        return open(target, resources, true);
    }

    private static ShardedConnection open(
            BrokerUriAndCredentials target, SharedClientResources resources, boolean isAdministrative)
            throws JMSException {
        ShardedConnection connection = new ShardedConnection(target, resources, failure -> {});
        connection.isAdministrative = isAdministrative;
        try {
            connection.handshake("", FirstAttempt::await);
            return connection;
        } catch (JMSException e) {
            if (connection.failure == null || connection.failure.code() != ErrorCode.SITE_SUPERSEDED) {
                throw e;
            }
            // The runtime now refuses the old site, so this recurs only after another promotion.
            return open(target, resources, isAdministrative);
        } finally {
            if (!connection.isReady) {
                connection.close();
            }
        }
    }

    /**
     * Like {@link ResumableConnection#handshake}, and waits until each further shard has been tried once. Only a client
     * id makes it wait for a silent shard, on which another connection may have claimed that id.
     */
    public void handshake(String newClientId) throws JMSException {
        handshake(newClientId, newClientId.isEmpty() ? FirstAttempt::awaitUnlessSilent : FirstAttempt::await);
    }

    private void handshake(String newClientId, Consumer<FirstAttempt> wait) throws JMSException {
        if (!isReady) {
            clientId = newClientId;
            entry.connection.handshake(newClientId);
            links.forEach(link -> wait.accept(link.firstAttempt));
            checkNotFailed();
            resourceManagerId = resources.resourceManagerIds().add(member);
            if (isClosed) {
                resources.resourceManagerIds().remove(member);
            }
            isReady = true;
        }
    }

    /** Blocks until each shard has been tried once, which the connect timeout bounds. */
    public void awaitFirstAttempts() {
        links.forEach(link -> link.firstAttempt.await());
    }

    /**
     * Adopts a new map: opens links to new shards, updates the sessions, and abandons the links to removed shards.
     * Event loop only.
     */
    private void apply(ShardMap map) {
        List<Link> former = links;
        if (!followAddresses(map) || !replaceLinks(map)) {
            return;
        }
        for (ShardedSession session : sessions.toArray(new ShardedSession[0])) {
            session.apply(() -> topology);
        }
        for (Link link : links) {
            if (!former.contains(link)) {
                link.firstAttempt.begin(link.connection.loop(), map.id(), link.shard);
                link.connection.connectInBackground(clientId);
            }
        }
        for (Link link : former) {
            if (!links.contains(link)) {
                link.firstAttempt.end();
                link.connection.abandon();
                link.applyDeferred();
            }
        }
    }

    /**
     * Keeps the link of a shard that has a new address, so that its sessions resume there. After missed versions, the
     * shard may instead have been removed and its number reused. Resuming could then duplicate sends, and a new link to
     * the same broker would have its sends taken for duplicates. The shard itself will announce those versions; if its
     * link is lost, the connection fails.
     *
     * @return whether the map can be applied
     */
    private boolean followAddresses(ShardMap next) {
        for (Link link : links) {
            String address = next.addresses().get(link.shard);
            if (address == null || address.equals(link.address)) {
                continue;
            }
            boolean isSameShard =
                    link.shard == 0 || next.version() == map().version() + 1 || next.version() == link.announcedVersion;
            if (isSameShard || link.connection.brokerIncarnation() == 0) {
                link.address = address;
                link.connection.readdress(target.at(address).uri());
            } else if (link.connection.hasSocket()) {
                link.deferred = next;
                return false;
            } else {
                fail(new ErrorCodeAndText(
                        ErrorCode.WRONG_SHARD,
                        "connection has missed the change of a shard's address, connect again: shard=" + link.shard));
                return false;
            }
        }
        return true;
    }

    /** Replaces the links and the topology with those of a map. Returns false if the connection has ended. */
    private synchronized boolean replaceLinks(ShardMap map) {
        if (isClosed || failure != null) {
            return false;
        }
        List<Link> next = new ArrayList<>();
        SortedMap<Integer, ResumableConnection> connections = new TreeMap<>();
        Map<Integer, FirstAttempt> firstAttempts = new HashMap<>();
        map.addresses().forEach((shard, address) -> {
            Link link = links.stream()
                    .filter(known -> known.shard == shard && address.equals(known.address))
                    .findFirst()
                    .orElseGet(() -> newLink(shard, address));
            next.add(link);
            connections.put(shard, link.connection);
            firstAttempts.put(shard, link.firstAttempt);
        });
        links = List.copyOf(next);
        topology = new Topology(map, connections, firstAttempts);
        return true;
    }

    private Link newLink(int shard, String address) {
        Link link = new Link();
        link.shard = shard;
        link.address = address;
        link.connection = entry.connection.newSibling(target.at(address), link);
        return link;
    }

    /**
     * Connects with this connection's options and credentials to another broker, without routing. Blocks; the caller
     * performs the handshake.
     */
    public ResumableConnection connectTo(String address) throws JMSException {
        return ResumableConnection.connect(target.atAnyBroker(address), resources, ShardListener.NONE, failure -> {});
    }

    /**
     * Returns a shard's address as this connection uses it: with TLS if either that address or the connection has TLS.
     */
    public String effectiveAddress(String address) {
        return target.at(address).uri().address();
    }

    /** The URI's scheme and hosts; null for a broker in this JVM. */
    public String address() {
        return target.uri().address();
    }

    /** Returns a random number other than 0. */
    public long newId() {
        return resources.platform().newRandom().nextLong(1, Long.MAX_VALUE);
    }

    /**
     * Confirms the map to the shards once all links are established, which means that the consumers are attached to
     * every shard. Event loop only.
     */
    private void confirmMap() {
        if (isClosed || isAdministrative) {
            links.forEach(Link::confirmAlone);
        } else if (topology != null
                && topology.map() != null
                && links.stream().allMatch(link -> link.connection.isConnected())) {
            links.forEach(link -> link.connection.confirmMap(topology.map().version()));
        }
    }

    private void fail(ErrorCodeAndText reason) {
        abort(reason);
        listener.onFailed(reason.toException());
    }

    private void abort(ErrorCodeAndText reason) {
        failure = reason;
        for (Link link : links) {
            link.connection.abort(reason);
            link.firstAttempt.end();
        }
    }

    /** Blocks like {@link ShardedSession#awaitOpen}. The handshake must be complete. */
    public ShardedSession openSession(boolean isTransacted) throws JMSException {
        ShardedSession session = new ShardedSession(
                topology.links().get(0), isTransacted, target.uri(), resources, idKeys, sessions::remove);
        sessions.add(session);
        try {
            session.apply(() -> topology);
            session.awaitOpen();
            return session;
        } catch (JMSException e) {
            session.discard();
            throw e;
        }
    }

    /**
     * Runs an action for the link of each session to each shard, with the session's lock held. That includes sessions
     * being opened.
     */
    public void forEachSessionLink(Consumer<SessionLink> action) {
        for (ShardedSession session : sessions.toArray(new ShardedSession[0])) {
            session.lock().lock();
            try {
                session.shards().opened().forEach(part -> action.accept(part.link()));
            } finally {
                session.lock().unlock();
            }
        }
    }

    /** The newest map that is known; null for a broker without shards. */
    public ShardMap map() {
        return topology.map();
    }

    /** The link to the broker that the URI has led to. */
    public ResumableConnection entryLink() {
        return entry.connection;
    }

    /** The number of the shard that the URI has led to. */
    public int entryShard() {
        return entry.shard;
    }

    /** Whether a shard is in the map, and its link is established. */
    public boolean isConnected(int shard) {
        ResumableConnection link = topology.links().get(shard);
        return link != null && link.isConnected();
    }

    /** Whether every shard that has been reached verifies senders; false before the handshake. */
    public boolean verifiesSender() {
        return isReady
                && links.stream()
                        .allMatch(link -> link.connection.verifiesSender() || link.connection.brokerIncarnation() == 0);
    }

    /** Whether the connection has failed permanently. */
    public boolean hasFailed() {
        return failure != null;
    }

    /** Throws the cause if the connection {@link #hasFailed}. */
    public void checkNotFailed() throws JMSException {
        if (failure != null) {
            throw failure.toException();
        }
    }

    /** Whether the link to any shard is established. */
    public boolean isConnected() {
        return links.stream().anyMatch(link -> link.connection.isConnected());
    }

    /**
     * The registry for a new temporary destination: that of shard 0 or, with {@link UriOption#TEMPORARY_FAILOVER}, of
     * the next shard while that is unreachable. The latter blocks until shard 0 has been tried once. The handshake must
     * be complete.
     */
    public TemporaryDestinationRegistry temporaryNames() {
        if (target.uri().option(UriOption.TEMPORARY_FAILOVER) == 0) {
            return topology.links().get(0).temporaryNames();
        }
        links.get(0).firstAttempt.await();
        SortedMap<Integer, ResumableConnection> current = topology.links();
        return current.values().stream()
                .filter(ResumableConnection::isConnected)
                .findFirst()
                .orElse(current.get(0))
                .temporaryNames();
    }

    /** The registry of the shard that has a temporary destination. */
    public TemporaryDestinationRegistry temporaryNamesOf(String name) {
        Topology current = topology;
        return current.links().get(current.homeOf(name, true)).temporaryNames();
    }

    /**
     * Whether both share a runtime, a broker or deployment, and a user. The result never changes. The handshakes must
     * be complete.
     */
    public boolean canShareBranches(ShardedConnection other) {
        return resources == other.resources
                && resourceManagerId.equals(other.resourceManagerId)
                && target.isSameUser(other.target);
    }

    private ResourceManagerIds.Endpoint endpoint() {
        Topology current = topology;
        return new ResourceManagerIds.Endpoint(
                address() == null ? target.uri().vmName() : address(),
                isRouting(),
                current.links().get(0).brokerIncarnation(),
                current.map() == null ? 0 : current.map().id(),
                entry.connection.isConnected());
    }

    private boolean isRouting() {
        return target.uri().option(UriOption.SHARD_ROUTING) == 1;
    }

    /** The deadline for a close that starts now. */
    public CloseDeadline closeDeadline() {
        return topology.links().get(0).closeDeadline();
    }

    /** See {@link ResumableConnection#isInAnyBranch}. */
    public boolean isInAnyBranch() {
        return links.stream().anyMatch(link -> link.connection.isInAnyBranch())
                || Stream.of(sessions.toArray(new ShardedSession[0]))
                        .anyMatch(session -> session.branches().isAssociated());
    }

    /** See {@link ResumableConnection#close}. */
    public void close() {
        end(ResumableConnection::close);
    }

    /** See {@link ResumableConnection#abandon}. */
    public void abandon() {
        end(ResumableConnection::abandon);
    }

    private void end(Consumer<ResumableConnection> how) {
        synchronized (this) {
            isClosed = true;
        }
        resources.resourceManagerIds().remove(member);
        for (Link link : links) {
            link.confirmAlone();
            how.accept(link.connection);
            link.firstAttempt.end();
        }
    }
}
