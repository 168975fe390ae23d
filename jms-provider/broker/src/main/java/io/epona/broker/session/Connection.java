package io.epona.broker.session;

import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.delivery.Returns;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Sender;
import io.epona.broker.destination.Temporary;
import io.epona.broker.store.ConnectionId;
import io.epona.broker.users.Right;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A connection of a client, over all the sockets that carry it one after the other. Between two sockets it is detached,
 * and keeps its sessions, its consumers and the messages that these hold.
 */
public final class Connection {
    private final Service service;
    private final Destinations destinations;
    private final OutgoingFrames frames;
    private final Population population;
    private final Permissions permissions;
    private final Sender sender;
    private final Int2ObjectHashMap<ClientSession> sessions = new Int2ObjectHashMap<>();
    private final QueueAttachments attachments;
    private final ConnectionConsumers consumers;
    private final Set<Temporary> temporaries = new LinkedHashSet<>();

    private final int number;
    private final long sinceMs;
    private int generation;
    private Peer peer;
    private Caller caller = Caller.NONE;

    /** @param number higher than those of all connections before */
    Connection(Service service, Population population, int number, User user, ConnectionId id, String clientId) {
        this.service = service;
        this.destinations = service.state().destinations();
        this.frames = service.frames();
        this.number = number;
        this.sinceMs = service.nowMs();
        this.population = population;
        this.permissions = new Permissions(service.access(), service.throttle().heap(), user, this::address);
        this.sender = new Sender(id, clientId);
        this.attachments = new QueueAttachments(id, service.state().effects());
        this.consumers = new ConnectionConsumers(service, this, population, attachments);
    }

    Population population() {
        return population;
    }

    /** Rejects something that ends with this connection if it exceeds the heap budget and its reserve. */
    void admit(long bytes) throws RefusedException {
        population.admit(user(), peer(), bytes);
    }

    /** Null for none. */
    User user() {
        return permissions.user();
    }

    /** Empty for none. */
    String userName() {
        return user() == null ? "" : user().name();
    }

    /** Tells it from others in the order in which they were made. */
    int number() {
        return number;
    }

    long sinceMs() {
        return sinceMs;
    }

    /** Where its client is, or was last. */
    String address() {
        return caller.address();
    }

    /** What its client calls it, for administrators. */
    String ownName() {
        return caller.name();
    }

    Collection<ClientSession> sessions() {
        return sessions.values();
    }

    ConnectionConsumers consumers() {
        return consumers;
    }

    QueueAttachments attachments() {
        return attachments;
    }

    /** What its client may do. */
    public Permissions permissions() {
        return permissions;
    }

    /**
     * Users or their rights have changed. Consumers that its client may not have any more are closed, and what they hold goes
     * back.
     *
     * @return why the client has to connect again; null if it need not
     */
    String onUsersChanged(Users users) {
        User former = permissions.user();
        User now = former == null ? null : users.user(former.name());
        if (former != null && now == null) {
            return "user is gone: user=" + former.name();
        }
        boolean mayStillSend = permissions.change(now);
        sessions.values().forEach(session -> session.sendPipeline().onPermissionsChanged());
        if (consumers.dropAll(queue -> !permissions.has(Right.RECEIVE, Permissions.scopeOf(queue)))) {
            return "consumers are not allowed any more: user=" + permissions.who();
        }
        if (!mayStillSend) {
            return "sends are not allowed any more: user=" + permissions.who();
        }
        return former == null || now.hasPasswordOf(former) ? null : "password was changed: user=" + now.name();
    }

    /** Who sends what comes by this connection. */
    Sender sender() {
        return sender;
    }

    ConnectionId id() {
        return sender.id();
    }

    /** The JMS client id, empty for none. */
    String clientId() {
        return sender.clientId();
    }

    /** For logs. */
    String name() {
        return sender.name();
    }

    /** The client's socket, null while detached. */
    public Peer peer() {
        return peer;
    }

    /** When its client's process last sent something, by {@link System#nanoTime}; 0 if the client is lost. */
    long lastReadNs() {
        return peer == null ? 0 : peer.lastReadNs();
    }

    /** How many sockets the client has had: sessions and consumers with a lower number it has yet to open again. */
    public int generation() {
        return generation;
    }

    void attach(Peer newPeer, String newName) {
        peer = newPeer;
        caller = Caller.of(newPeer, newName);
        generation++;
    }

    void detach() {
        peer = null;
    }

    /** Writes to the client's socket, if there is one. */
    public void tell(Consumer<Peer> words) {
        if (peer != null) {
            words.accept(peer);
        }
    }

    /** Returns null if there is no such session. */
    ClientSession findSession(int number) {
        return sessions.get(number);
    }

    ClientSession session(int number) {
        ClientSession session = sessions.get(number);
        if (session == null) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "no such session: session=" + number);
        }
        return session;
    }

    /** @param patienceMs see {@link HeldWork#begin} */
    void openSession(long request, int number, long producerId, long patienceMs) throws RefusedException {
        ClientSession session = sessions.get(number);
        if (session == null) {
            if (sessions.size() >= CoreSettings.MAX_PER_CONNECTION) {
                throw new ViolationException(
                        ErrorCode.PROTOCOL_VIOLATION, "too many sessions: limit=" + CoreSettings.MAX_PER_CONNECTION);
            }
            admit(HeapSizes.SESSION);
            session = new ClientSession(service, this, number, producerId);
            sessions.put(number, session);
            population.addSessions(1);
        } else if (session.producerId() != producerId || session.generation() == generation) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "session number in use: session=" + number);
        }
        session.open(request, generation, patienceMs);
    }

    void closeSession(long request, int number) {
        ClientSession session = session(number);
        endSession(session, Returns.Reason.UNSEEN);
        session.forgetProducer();
        session.afterDurable(socket -> frames.done(socket, request));
    }

    private void endSession(ClientSession session, Returns.Reason reason) {
        for (ClientConsumer consumer : session.consumers().values().toArray(new ClientConsumer[0])) {
            consumers.closeAndRequeue(consumer, reason);
        }
        session.release();
        if (sessions.remove(session.number()) != null) {
            population.addSessions(-1);
        }
    }

    /**
     * The client has opened again all that it still has. The sessions and consumers that it left out are closed, and
     * queues keep nothing more for it that it held before a restart of the broker.
     */
    void finishResume() {
        consumers.finishResume();
        for (ClientSession session : sessions.values().toArray(new ClientSession[0])) {
            if (session.generation() != generation) {
                endSession(session, Returns.Reason.UNSEEN);
            }
        }
        attachments.releaseReservations(destinations.durableQueues());
    }

    /**
     * Closes all sessions, which returns all messages that the connection holds.
     *
     * @param isOrderly whether the client has said goodbye. If not, it may still come back, so its producers stay known
     */
    void end(boolean isOrderly) {
        peer = null;
        attachments.onConnectionClosing(isOrderly);
        for (ClientSession session : sessions.values().toArray(new ClientSession[0])) {
            endSession(session, isOrderly ? Returns.Reason.UNSEEN : Returns.Reason.LOST);
            if (isOrderly) {
                session.forgetProducer();
            }
        }
    }

    /** The temporary destinations that it has made. */
    Set<Temporary> temporaries() {
        return temporaries;
    }
}
