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
 * The broker's side of a JMS connection, which outlives the successive sockets that carry it. Between two sockets the
 * connection is detached, and keeps its sessions, its consumers and their unacknowledged messages. Event loop only.
 */
public final class Connection {
    private final Service service;
    private final Destinations destinations;
    private final OutgoingFrames frames;
    private final Population population;
    private final Permissions permissions;
    private final Sender sender;
    private final CurrentSocket socket = new CurrentSocket();
    private final Int2ObjectHashMap<ClientSession> sessions = new Int2ObjectHashMap<>();
    private final QueueAttachments attachments;
    private final ConnectionConsumers consumers;
    private final Set<Temporary> temporaries = new LinkedHashSet<>();

    private final int number;
    private final long sinceMs;
    private int generation;
    private Caller caller = Caller.NONE;

    /** @param number higher than that of every earlier connection */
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

    /**
     * Charges an object that lives as long as this connection to the heap budget, and rejects it if it exceeds the
     * reserve.
     */
    void admit(long bytes) throws RefusedException {
        population.admit(user(), peer(), bytes);
    }

    /** Returns null for an anonymous client. */
    User user() {
        return permissions.user();
    }

    /** Returns the empty string for an anonymous client. */
    String userName() {
        return user() == null ? "" : user().name();
    }

    /** Returns a number that is unique and increases in creation order. */
    int number() {
        return number;
    }

    long sinceMs() {
        return sinceMs;
    }

    /** Returns the client's current or last remote address. */
    String address() {
        return caller.address();
    }

    /** Returns the name that the client gave the connection, for administrators. */
    String ownName() {
        return caller.name();
    }

    Collection<ClientSession> sessions() {
        return sessions.values();
    }

    public ConnectionConsumers consumers() {
        return consumers;
    }

    public QueueAttachments attachments() {
        return attachments;
    }

    /** Returns the client's permissions. */
    public Permissions permissions() {
        return permissions;
    }

    /**
     * Applies a change of users or permissions. Consumers that are no longer permitted are closed, and their messages
     * requeued.
     *
     * @return why the client must reconnect; null if it need not
     */
    String onUsersChanged(Users users) {
        User former = permissions.user();
        User now = former == null ? null : users.user(former.name());
        if (former != null && now == null) {
            return "user was removed: user=" + former.name();
        }
        boolean mayStillSend = permissions.change(now);
        sessions.values().forEach(session -> session.sendPipeline().onPermissionsChanged());
        if (consumers.dropAll(queue -> !permissions.has(Right.RECEIVE, Permissions.scopeOf(queue)))) {
            return "receive permission was revoked: user=" + permissions.who();
        }
        if (!mayStillSend) {
            return "send permission was revoked: user=" + permissions.who();
        }
        return former == null || now.hasPasswordOf(former) ? null : "password was changed: user=" + now.name();
    }

    /** Returns the identity of the sender of this connection's messages. */
    Sender sender() {
        return sender;
    }

    ConnectionId id() {
        return sender.id();
    }

    /** Returns the JMS client id; empty if there is none. */
    String clientId() {
        return sender.clientId();
    }

    /** Returns the name used in log lines. */
    public String name() {
        return sender.name();
    }

    /** Returns the client's socket; null while detached. */
    public Peer peer() {
        return socket.peer();
    }

    CurrentSocket socket() {
        return socket;
    }

    /** Returns when data was last read from the client, by {@link System#nanoTime}; 0 while detached. */
    long lastReadNs() {
        return socket.lastReadNs();
    }

    /**
     * Returns how many sockets the connection has had. The client has yet to reopen sessions and consumers of a lower
     * generation.
     */
    public int generation() {
        return generation;
    }

    void attach(Peer newPeer, String newName) {
        socket.attach(newPeer);
        caller = Caller.of(newPeer, newName);
        generation++;
    }

    void detach() {
        socket.detach();
    }

    /** Writes to the client's socket; does nothing while detached. */
    public void tell(Consumer<Peer> words) {
        socket.write(words);
    }

    /** Returns null if there is no such session. */
    ClientSession findSession(int number) {
        return sessions.get(number);
    }

    public ClientSession session(int number) {
        ClientSession session = sessions.get(number);
        if (session == null) {
            throw new ViolationException(ErrorCode.PROTOCOL_VIOLATION, "no such session: session=" + number);
        }
        return session;
    }

    /** @param patienceMs the send timeout, see {@link HeldWork#begin} */
    public void openSession(long request, int number, long producerId, long patienceMs) throws RefusedException {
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

    public void closeSession(long request, int number) {
        ClientSession session = session(number);
        endSession(session, Returns.Reason.UNSEEN);
        session.forgetProducer();
        session.afterDurable(peer -> frames.done(peer, request));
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
     * Completes a resume. Closes the sessions and consumers that the client has not reopened, and ends its message
     * reservations from before a broker restart.
     */
    public void finishResume() {
        consumers.finishResume();
        for (ClientSession session : sessions.values().toArray(new ClientSession[0])) {
            if (session.generation() != generation) {
                endSession(session, Returns.Reason.UNSEEN);
            }
        }
        attachments.releaseReservations(destinations.durableQueues());
    }

    /**
     * Closes all sessions, which requeues all unacknowledged messages.
     *
     * @param isOrderly whether the client closed the connection itself. If not, it may still resume, so its producers
     *     are retained
     */
    void end(boolean isOrderly) {
        socket.detach();
        attachments.onConnectionClosing(isOrderly);
        for (ClientSession session : sessions.values().toArray(new ClientSession[0])) {
            endSession(session, isOrderly ? Returns.Reason.UNSEEN : Returns.Reason.LOST);
            if (isOrderly) {
                session.forgetProducer();
            }
        }
    }

    /** Returns the temporary destinations that this connection created. */
    Set<Temporary> temporaries() {
        return temporaries;
    }
}
