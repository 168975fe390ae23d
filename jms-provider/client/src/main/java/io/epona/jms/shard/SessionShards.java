package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.ResumableConnection;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardMap;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A JMS session's protocol sessions, one for each shard, which share one lock. Guarded by it, except for reading. */
public final class SessionShards {
    private final ClientSession first;
    private final boolean isTransacted;
    private volatile Topology topology;
    private volatile List<ClientSession> all;
    private boolean isClosing;

    SessionShards(ResumableConnection firstLink, boolean isTransacted) {
        this.isTransacted = isTransacted;
        this.first = firstLink.addSession(isTransacted, null);
        this.topology = new Topology(null, new TreeMap<>(Map.of(0, firstLink)));
        this.all = List.of(first);
    }

    /** The session on shard 0, which is never removed. */
    public ClientSession first() {
        return first;
    }

    /** The sessions in the order of their shards. */
    public List<ClientSession> all() {
        return all;
    }

    /** The number of shards. */
    int count() {
        return topology.links().size();
    }

    /** The sessions on the shards that may have messages of a destination. */
    List<ClientSession> of(String destination) {
        return destination.startsWith(Protocol.TEMPORARY_PREFIX) ? List.of(first) : all;
    }

    /** The session on a shard; null if the map has no such shard. */
    public ClientSession find(int shard) {
        List<ClientSession> sessions = all;
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).shard() == shard) {
                return sessions.get(i);
            }
        }
        return null;
    }

    SessionLock lock() {
        return first.lock();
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

    /** Whether the link of a shard's session is established. Unlike the session's own state, that holds before it has been opened. */
    boolean isConnected(ClientSession session) {
        ResumableConnection link = topology.links().get(session.shard());
        return link != null && link.isConnected();
    }

    /** Adds and removes sessions to match a topology, and returns the removed ones. */
    List<ClientSession> apply(Topology next) {
        if (isClosing || next == topology) {
            return List.of();
        }
        List<ClientSession> sessions = new ArrayList<>();
        next.links()
                .forEach((shard, link) -> sessions.add(topology.links().get(shard) == link ? find(shard) : add(link)));
        List<ClientSession> removed =
                all.stream().filter(session -> !sessions.contains(session)).toList();
        if (sessions.size() > 1) {
            sessions.forEach(session -> session.link().setSharded());
        }
        topology = next;
        all = List.copyOf(sessions);
        return removed;
    }

    private ClientSession add(ResumableConnection link) {
        ClientSession added = link.addSession(isTransacted, first);
        added.receiving().setStarted(first.receiving().isStarted());
        return added;
    }

    /** From now on the sessions are closed one by one, and what is left of a transaction must not commit. */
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
