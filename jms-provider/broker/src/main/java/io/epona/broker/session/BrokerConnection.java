package io.epona.broker.session;

import io.epona.broker.destination.OwnedTemporaryDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.security.quota.ClientQuotas;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.users.BuiltInMonitor;
import io.epona.broker.users.Permission;
import io.epona.broker.users.Quota;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.GatewayClient;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The broker's side of a JMS connection, which outlives the successive sockets that carry it. Between two sockets the
 * connection is detached, and keeps its sessions, its consumers and their unacknowledged messages. Event loop only.
 */
public final class BrokerConnection implements SendingClient {
    private final SessionFactory sessionFactory;
    private final AbandonedSubscribers abandoned;
    private final AllConnectionsTotals totals;
    private final ConnectionAuthorizer authorizer;
    private final SendingConnectionIdentity sender;
    private final CurrentConnectionSocket socket;
    private final Int2ObjectHashMap<BrokerSession> sessions = new Int2ObjectHashMap<>();
    private final ConsumedQueueRecorder consumedQueues;
    private final ConsumerRegistry consumers;
    private final Set<OwnedTemporaryDestination> temporaries = new LinkedHashSet<>();

    private final SessionPermits permits = new SessionPermits(this::admitInAdvance);
    private final int number;
    private final long sinceMs;
    private int protocolVersion;
    private boolean isResuming;
    private boolean hasBeenUp;
    private boolean isClientGone;
    private String subscriptionScope;
    /** The size of the selectors of the browse requests that await their responses on the current socket. */
    private long browseBytes;

    /** Creates a session of a connection. */
    @FunctionalInterface
    interface SessionFactory {
        BrokerSession create(BrokerConnection connection, int number, long producerId);
    }

    /** @param number see {@link #number()} */
    BrokerConnection(
            int number,
            long sinceMs,
            SendingConnectionIdentity sender,
            CurrentConnectionSocket socket,
            ConnectionAuthorizer authorizer,
            ConsumedQueueRecorder consumedQueues,
            AllConnectionsTotals totals,
            SessionFactory sessionFactory,
            AbandonedSubscribers abandoned) {
        this.abandoned = abandoned;
        this.number = number;
        this.sinceMs = sinceMs;
        this.sender = sender;
        this.socket = socket;
        this.authorizer = authorizer;
        this.consumedQueues = consumedQueues;
        this.totals = totals;
        this.sessionFactory = sessionFactory;
        this.subscriptionScope = sender.clientId();
        this.consumers = new ConsumerRegistry(this, totals, consumedQueues);
    }

    /** Sets the version that was negotiated on the current socket. */
    public void setProtocolVersion(int version) {
        protocolVersion = version;
    }

    int protocolVersion() {
        return protocolVersion;
    }

    /** A gateway's clients choose their own prefetch. */
    boolean acceptsPrefetchLimit() {
        return !isGateway();
    }

    AllConnectionsTotals totals() {
        return totals;
    }

    /**
     * Charges an object that lives as long as this connection to the heap budget, and rejects it if it exceeds the
     * reserve. During a resume the application already uses the object, and further frames for it are on their way, so
     * the whole resume is rejected instead, and the client retries it.
     */
    void admit(long bytes) throws RequestRejectedException {
        try {
            totals.admit(user(), clientSocket(), bytes);
        } catch (RequestRejectedException e) {
            if (isResuming) {
                throw new ProtocolViolationException(ErrorCode.TOO_MANY_CONNECTIONS, e.getMessage());
            }
            throw e;
        }
    }

    /** Charges the selector of a browse request to the heap budget, until {@link #releaseBrowse}. */
    void admitBrowse(long bytes) throws RequestRejectedException {
        if (bytes > 0) {
            totals.admit(user(), clientSocket(), bytes);
            browseBytes += bytes;
        }
    }

    void releaseBrowse(long bytes) {
        browseBytes -= bytes;
    }

    long browseBytes() {
        return browseBytes;
    }

    /**
     * An early session starts with credit, so a client could evade a send rate by opening many. The last places are
     * kept for the opens that a client awaits while its permits are on their way.
     */
    private boolean admitInAdvance() {
        return !isGateway()
                && sessions.size() + permits.count() < CoreSettings.MAX_PER_CONNECTION - SessionPermits.LIMIT
                && !quotas().isLimited(Quota.SEND_RATE)
                && totals.admitInAdvance(ObjectSizeEstimates.SESSION);
    }

    public SessionPermits permits() {
        return permits;
    }

    public ClientQuotas quotas() {
        return authorizer.quotas();
    }

    /** Whether the client is still restoring what it had before a reconnect. */
    boolean isResuming() {
        return isResuming;
    }

    /**
     * Lets a gateway pass on the last sends of a client whose socket has ended, without waiting for the user's send
     * rate.
     */
    public void onClientGone() {
        if (!isGateway()) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "only a gateway may report that its client has gone");
        }
        isClientGone = true;
        sessions.values().forEach(BrokerSession::grantCredit);
    }

    /**
     * Whether sends are accepted at once, and paid for afterwards. The acknowledgements and commits of a resuming
     * client wait for its resend. One that has gone keeps its deliveries and its place in the quotas until its last
     * send is stored.
     */
    boolean maySendAhead() {
        return isResuming || isClientGone;
    }

    /** Returns null for an anonymous client. */
    User user() {
        return authorizer.user();
    }

    /** Returns the empty string for an anonymous client. */
    String userName() {
        return user() == null ? "" : user().name();
    }

    /** Returns a number that is positive and unique, and increases in creation order until it wraps. */
    int number() {
        return number;
    }

    long sinceMs() {
        return sinceMs;
    }

    /** Returns the client's current or last remote address. */
    String address() {
        return socket.address();
    }

    /** Returns the name that the client gave the connection, for administrators. */
    String displayName() {
        return socket.displayName();
    }

    /** Describes the client with the keys of {@link ConsumerReport}, omitting empty values. */
    String describeClient() {
        StringBuilder text = new StringBuilder("address=").append(address());
        String[] others = {"clientId", clientId(), "user", userName(), "name", displayName()};
        for (int i = 0; i < others.length; i += 2) {
            if (!others[i + 1].isEmpty()) {
                text.append(' ').append(others[i]).append('=').append(others[i + 1]);
            }
        }
        return text.append(" connection=").append(id()).toString();
    }

    Collection<BrokerSession> sessions() {
        return sessions.values();
    }

    public ConsumerRegistry consumers() {
        return consumers;
    }

    public ConsumedQueueRecorder consumedQueues() {
        return consumedQueues;
    }

    /** Returns the client's permissions. */
    @Override
    public ConnectionAuthorizer authorizer() {
        return authorizer;
    }

    /**
     * Applies a change of users or permissions. Consumers that are no longer permitted are closed, and their messages
     * requeued.
     *
     * @return why the client must reconnect; null if it need not
     */
    String onUsersChanged(Users users) {
        User former = authorizer.user();
        boolean isOfFile = former != null && former != BuiltInMonitor.USER && !former.isFromDirectory();
        User now = isOfFile ? users.user(former.name()) : former;
        if (former != null && now == null) {
            return "user was removed: user=" + former.name();
        }
        return changeUser(now);
    }

    /** Like {@link #onUsersChanged}, for the user's present roles. */
    String changeUser(User now) {
        User former = authorizer.user();
        boolean mayStillSend = authorizer.change(now);
        sessions.values().forEach(session -> session.sendPipeline().onPermissionsChanged());
        if (revokeConsumers(queue -> !authorizer.has(Permission.RECEIVE, ConnectionAuthorizer.scopeOf(queue)))) {
            return "receive permission was revoked: user=" + authorizer.userName();
        }
        if (!mayStillSend) {
            return "send permission was revoked: user=" + authorizer.userName();
        }
        return former == null || now.hasPasswordOf(former) ? null : "password was changed: user=" + now.name();
    }

    /**
     * Closes the consumers of the matching queues, which the client may no longer read.
     *
     * @return whether there were any. A closed one counts too: the client would commit its transaction, although the
     *     messages that it has received are requeued
     */
    boolean revokeConsumers(Predicate<MessageQueue> matches) {
        boolean hasAny = consumers.all().stream().anyMatch(consumer -> matches.test(consumer.queue()));
        consumers.dropAll(matches, isGateway());
        return hasAny;
    }

    @Override
    public SenderVerifier senderVerifier() {
        return new SenderVerifier(authorizer);
    }

    /** Returns the identity of the sender of this connection's messages. */
    @Override
    public SendingConnectionIdentity sender() {
        return sender;
    }

    ConnectionId id() {
        return sender.id();
    }

    /** Returns the JMS client id; empty if there is none. */
    String clientId() {
        return sender.clientId();
    }

    /** Whether a gateway serves the client. Such a connection ends with its only socket. */
    boolean isGateway() {
        return socket.isGateway();
    }

    /** Returns the name of the protocol that the client speaks. */
    String protocol() {
        return socket.protocol();
    }

    /** Sets the client id to which the subscription names of later requests belong; empty for none. */
    public void setSubscriptionScope(String clientId) {
        if (!isGateway()) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "only a gateway may set the subscription scope");
        }
        // Truncate the id to bound its memory. It stays too long by one character, so it is still rejected when it is
        // used.
        subscriptionScope = clientId.substring(0, Math.min(clientId.length(), Protocol.MAX_NAME_LENGTH + 1));
    }

    /** Returns the key of the subscription that a request names. */
    SubscriptionKey subscriptionKey(String name) throws RequestRejectedException {
        if (!subscriptionScope.isEmpty() && !subscriptionScope.equals(clientId())) {
            DestinationNameValidator.check(subscriptionScope);
        }
        return new SubscriptionKey(subscriptionScope, name);
    }

    /** Returns the name used in log lines. */
    public String name() {
        return sender.name();
    }

    /** Returns the client's socket; null while detached. */
    public ClientSocket clientSocket() {
        return socket.clientSocket();
    }

    CurrentConnectionSocket socket() {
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
        return socket.generation();
    }

    /** Whether the session is still open, on the socket of this {@link #generation}. */
    boolean isServing(BrokerSession session, int generation) {
        return clientSocket() != null && generation() == generation && sessions.get(session.number()) == session;
    }

    void attach(ClientSocket newPeer, String newName, boolean isResume) {
        isResuming = isResume;
        hasBeenUp |= !isResume;
        permits.clear();
        browseBytes = 0;
        socket.attach(newPeer, newName);
        consumers.isolationTurn().onNewSocket();
    }

    /**
     * False from a resume that has created this connection until one completes. The client may not have received the
     * welcome that told it so.
     */
    public boolean hasBeenUp() {
        return hasBeenUp;
    }

    /** Whether the client has a socket, and has declared its state on it. */
    boolean isUp() {
        return clientSocket() != null && !isResuming;
    }

    void detach() {
        socket.detach();
    }

    /** Writes to the client's socket; does nothing while detached. */
    public void write(Consumer<ClientSocket> writer) {
        socket.write(writer);
    }

    /** Returns null if there is no such session. */
    BrokerSession findSession(int number) {
        return sessions.get(number);
    }

    public BrokerSession session(int number) {
        BrokerSession session = sessions.get(number);
        if (session == null) {
            throw new ProtocolViolationException(ErrorCode.PROTOCOL_VIOLATION, "no such session: session=" + number);
        }
        return session;
    }

    /** @param sendTimeoutMs the send timeout, see {@link io.epona.broker.destination.flow.BlockedSendQueue#begin} */
    public void openSession(
            long request,
            int number,
            long producerId,
            long sendTimeoutMs,
            long lastSequenceBeforeRestart,
            boolean isEarly)
            throws RequestRejectedException {
        BrokerSession session = sessions.get(number);
        if (session == null) {
            if (isEarly) {
                permits.use();
            } else {
                checkSessionCount(number);
                admit(ObjectSizeEstimates.SESSION);
            }
            session = sessionFactory.create(this, number, producerId);
            sessions.put(number, session);
            totals.addSessions(1);
        } else if (session.producerId() != producerId || session.generation() == generation() || isEarly) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION, "session number in use: session=" + number);
        }
        session.sendPipeline().setLastSequenceBeforeRestart(lastSequenceBeforeRestart);
        session.open(generation(), sendTimeoutMs);
        session.confirmOpen(request, isEarly, isResuming, isResuming ? 0 : permits.grant());
    }

    /**
     * A client does not await the sessions that it restores, nor a gateway that of its consumers, so their rejection
     * would end the connection. The heap budget bounds them. Unused permits do not count, since a client that
     * opens many sessions at once may get them only after its last request.
     */
    private void checkSessionCount(int number) throws RequestRejectedException {
        boolean isAwaited = !isResuming && !(isGateway() && number == GatewayClient.CONSUMER_SESSION);
        if (isAwaited && sessions.size() >= CoreSettings.MAX_PER_CONNECTION) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "too many sessions on the connection, close some: limit=" + CoreSettings.MAX_PER_CONNECTION);
        }
    }

    public void closeSession(long request, int number) {
        BrokerSession session = session(number);
        releaseSession(session, false);
        // In this order, the response does not wait for the records that forget the producer.
        session.confirmClose(request);
        session.forgetProducer();
    }

    private void releaseSession(BrokerSession session, boolean isLost) {
        for (BrokerConsumer consumer : session.consumers().values().toArray(new BrokerConsumer[0])) {
            consumers.closeAndRequeue(consumer, isLost);
        }
        session.release();
        if (sessions.remove(session.number()) != null) {
            totals.addSessions(-1);
        }
    }

    /**
     * Completes a resume. Closes the sessions and consumers that the client has not reopened, and ends its message
     * reservations from before a broker restart.
     *
     * @param hadShortLived see {@link ConsumedQueueRecorder#releaseReservations}
     */
    public void finishResume(boolean hadShortLived) {
        isResuming = false;
        hasBeenUp = true;
        abandoned.remove(id());
        consumers.finishResume();
        for (BrokerSession session : sessions.values().toArray(new BrokerSession[0])) {
            if (session.generation() != generation()) {
                releaseSession(session, false);
            }
        }
        consumedQueues.releaseReservations(hadShortLived);
    }

    /**
     * Closes all sessions, which requeues all unacknowledged messages.
     *
     * @param isOrderly whether the client closed the connection itself. If not, it may still resume, so its producers
     *     are retained. A gateway's client never resumes, and may have seen its messages in either case
     */
    void close(boolean isOrderly) {
        socket.detach();
        consumedQueues.onConnectionClosing(isOrderly);
        if (!isOrderly && !isGateway() && !consumers.sharedNonDurable().isEmpty()) {
            abandoned.add(id(), consumers.sharedNonDurable());
        }
        consumers.onEnding();
        for (BrokerSession session : sessions.values().toArray(new BrokerSession[0])) {
            releaseSession(session, !isOrderly || isGateway());
            if (isOrderly || isGateway()) {
                session.forgetProducer();
            }
        }
        consumedQueues.recordDetachments();
    }

    /** Whether others may have got the deliveries of its shared non-durable subscriptions, even before a restart. */
    boolean hasLostSharedDeliveries() {
        return abandoned.contains(id());
    }

    /** Returns the temporary destinations that this connection created. */
    Set<OwnedTemporaryDestination> temporaries() {
        return temporaries;
    }
}
