package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.ResumableConnection;
import io.epona.jms.session.LinkState;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A JMS session's parts on the shards, which share one lock. The part on shard 0 is opened at once, and any other when
 * it is first needed, so that a session neither waits for a shard that it does not use nor costs it anything. Any
 * thread.
 */
public final class SessionShards {
    private final ClientSession first;
    private final SessionLock lock;
    private final boolean isTransacted;

    // Written with the lock held
    private volatile Topology topology;
    private volatile List<ResumableConnection> links;
    private volatile List<ClientSession> opened;
    private volatile boolean isClosing;
    /**
     * The set of shards that left the map while the session had a part on them. Replacing shard 0 can bring such a
     * shard back with its data. Guarded by the lock.
     */
    private int removed;

    SessionShards(ResumableConnection firstLink, boolean isTransacted) {
        this.isTransacted = isTransacted;
        this.first = firstLink.addSession(isTransacted, null);
        this.lock = first.lock();
        this.topology = Topology.of(firstLink);
        this.links = List.of(firstLink);
        this.opened = List.of(first);
    }

    /** The part on shard 0, which is never removed. */
    public ClientSession first() {
        return first;
    }

    /** The parts that exist, in the order of their shards. The others can have no work. */
    List<ClientSession> opened() {
        return opened;
    }

    /** Returns the parts on all shards in their order, and opens the missing ones without waiting. */
    public List<ClientSession> all() throws JMSException {
        lock.lock();
        try {
            for (int shard : topology.links().keySet()) {
                on(shard);
            }
            return opened;
        } finally {
            lock.unlock();
        }
    }

    /** The number of shards. */
    public int count() {
        return links.size();
    }

    boolean contains(int shard) {
        return topology.links().containsKey(shard);
    }

    /** Like {@link #all}, for the shards that may have messages of a destination. */
    List<ClientSession> of(String destination) throws JMSException {
        return destination.startsWith(Protocol.TEMPORARY_PREFIX) ? List.of(homeOf(destination, true)) : all();
    }

    /** Like {@link #on}, for a destination's home shard. */
    ClientSession homeOf(String destination, boolean isQueue) throws JMSException {
        lock.lock();
        try {
            return on(topology.homeOf(destination, isQueue));
        } finally {
            lock.unlock();
        }
    }

    /** The part on a shard; null if it has not been opened. */
    ClientSession find(int shard) {
        List<ClientSession> sessions = opened;
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).shard() == shard) {
                return sessions.get(i);
            }
        }
        return null;
    }

    /**
     * Returns the part on a shard, and opens it without waiting if it is missing. One that the shard has refused to
     * open, as for lack of memory, is tried again.
     *
     * @return null if the map has no such shard
     * @throws JMSException if the part is missing, and the session is closed
     */
    public ClientSession on(int shard) throws JMSException {
        lock.lock();
        try {
            ClientSession found = find(shard);
            if (found != null && (found == first || !found.isRefused()) || !contains(shard)) {
                return found;
            }
            checkOpen();
            if (found != null) {
                found.discard();
            }
            ResumableConnection link = topology.links().get(shard);
            ClientSession added = ShardSets.contains(removed, shard)
                    ? link.addSessionAgain(isTransacted, first)
                    : link.addSession(isTransacted, first);
            added.receiving().setStarted(first.receiving().isStarted());
            added.link().setSharded();
            opened = Stream.concat(opened.stream().filter(each -> each != found), Stream.of(added))
                    .sorted(Comparator.comparingInt(ClientSession::shard))
                    .toList();
            return added;
        } finally {
            lock.unlock();
        }
    }

    /** Whether the part's shard has left the map. */
    boolean isRemoved(ClientSession session) {
        return session.link().state() == LinkState.REMOVED;
    }

    SessionLock lock() {
        return lock;
    }

    /** The link to shard 0, which fails and closes with the session. */
    SessionLink link() {
        return first.link();
    }

    boolean isTransacted() {
        return isTransacted;
    }

    /** The map by which the session routes; null for a broker without shards. */
    ShardMap map() {
        return topology.map();
    }

    /** Whether the connection has a link to the shard, whether or not the session has a part there. */
    boolean isConnected(int shard) {
        ResumableConnection link = topology.links().get(shard);
        return link != null && link.isConnected();
    }

    /** Whether this is one of several shards, and the connection has no link to it now. */
    boolean isUnreachable(int shard) {
        return topology.links().size() > 1 && contains(shard) && !isConnected(shard);
    }

    /** Like {@link #isConnected}, but also while the link is resuming. */
    boolean hasSocket(int shard) {
        ResumableConnection link = topology.links().get(shard);
        return link != null && link.hasSocket();
    }

    /** Blocks until the connection has tried each shard of a set once. Lock not held. */
    void awaitFirstAttempts(int set) {
        topology.firstAttempts().forEach((shard, attempt) -> {
            if (ShardSets.contains(set, shard)) {
                attempt.await();
            }
        });
    }

    boolean isAnyConnected() {
        return links.stream().anyMatch(ResumableConnection::isConnected);
    }

    /** Whether any shard verifies senders. */
    boolean verifiesSender() {
        List<ResumableConnection> current = links;
        for (int i = 0; i < current.size(); i++) {
            if (current.get(i).verifiesSender()) {
                return true;
            }
        }
        return false;
    }

    /** The highest message limit of all shards. */
    int messageLimit() {
        List<ResumableConnection> current = links;
        int limit = 0;
        for (int i = 0; i < current.size(); i++) {
            limit = Math.max(limit, current.get(i).messageLimit());
        }
        return limit;
    }

    /** Follows a topology, and returns the parts whose shards it no longer has. Lock held. */
    List<ClientSession> apply(Topology next) {
        if (isClosing || next == topology) {
            return List.of();
        }
        Map<Boolean, List<ClientSession>> byKept = opened.stream()
                .collect(Collectors.partitioningBy(session ->
                        next.links().get(session.shard()) == topology.links().get(session.shard())));
        if (next.links().size() > 1) {
            first.link().setSharded();
        }
        topology = next;
        links = List.copyOf(next.links().values());
        opened = List.copyOf(byKept.get(true));
        byKept.get(false).forEach(session -> removed |= ShardSets.of(session.shard()));
        anticipateWarnings();
        return byKept.get(false);
    }

    /** A move's targets ask for confirmed sends, but another shard's map may overtake that warning. */
    private void anticipateWarnings() {
        ShardRule moving = map() == null ? null : map().moving();
        for (ClientSession session : opened) {
            if (moving != null && moving.holdsDeliveryOn(session.shard())) {
                session.sender().requireConfirmations();
            }
        }
    }

    /** The connected parts on the targets of an assigned move. Lock held. */
    List<ClientSession> targetsOfMove() {
        ShardRule rule = map() == null ? null : map().moving();
        if (rule == null || rule.phase() != MovePhase.ASSIGNED) {
            return List.of();
        }
        return opened.stream()
                .filter(session -> ShardSets.contains(rule.targets(), session.shard()) && isConnected(session.shard()))
                .toList();
    }

    /** From now on the parts are closed one by one, and what is left of a transaction must not commit. Lock held. */
    void beginClose() {
        isClosing = true;
    }

    boolean isClosing() {
        return isClosing;
    }

    void checkOpen() throws JMSException {
        if (isClosing) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "session is closed");
        }
    }
}
