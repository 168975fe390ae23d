package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.delivery.RedeliveryFlags;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.security.quota.ClientQuotas;
import io.epona.broker.security.quota.QuotaAccounts;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.users.Quota;
import io.epona.broker.users.User;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ConnectionEnding;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.WrappingCounter;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.SupervisedShard;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;

/** The registry of all connections, attached or detached. Admits, resumes and closes them. Event loop only. */
public final class ConnectionRegistry implements JournaledState {
    private static final AsyncLogger LOGGER = AsyncLogger.of(ConnectionRegistry.class);
    private static final int LONG_HEX_DIGITS = 16;

    /** The approximate size of a consumer's attachment record. */
    private static final int RECORD_LENGTH = 48;

    private final CoreSettings settings;
    private final AccessControl access;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final BrokerFrameEncoder frames;
    private final HeapBudget heap;
    private final JournalEffectWriter effects;
    private final DestinationRegistry destinations;
    private final TemporaryDestinationHandler temporaryRequests;
    private final BrokerSessionFactory sessionFactory;
    private final Map<ConnectionId, BrokerConnection> byId = new HashMap<>();
    private final AllConnectionsTotals totals;
    private final RedeliveryFlags flags;
    private final AbandonedSubscribers abandoned;
    private final SiteStore site;
    private final QuotaAccounts quotaAccounts;
    private final Predecessors predecessors;
    private final Map<String, BrokerConnection> byClientId = new HashMap<>();
    private final NavigableMap<Integer, BrokerConnection> byNumber = new TreeMap<>();
    private final Map<BrokerConnection, BrokerEventLoop.Timer> graceTimers = new LinkedHashMap<>();
    /** Those of the shards' supervisors, which count neither against the limit nor as applications in a move. */
    private final Set<BrokerConnection> supervisors = new LinkedHashSet<>();

    private final WrappingCounter numbers = new WrappingCounter();
    private int gatewayCount;

    public ConnectionRegistry(
            CoreSettings settings,
            AccessControl access,
            BrokerEventLoop loop,
            EpochClock clock,
            BrokerFrameEncoder frames,
            HeapBudget heap,
            JournalEffectWriter effects,
            DestinationRegistry destinations,
            TemporaryDestinationHandler temporaryRequests,
            BrokerSessionFactory sessionFactory,
            RedeliveryFlags flags,
            DuplicateSendDetector producers,
            SiteStore site) {
        this.abandoned = new AbandonedSubscribers(producers, effects);
        this.site = site;
        this.settings = settings;
        this.access = access;
        this.loop = loop;
        this.clock = clock;
        this.frames = frames;
        this.heap = heap;
        this.effects = effects;
        this.destinations = destinations;
        this.temporaryRequests = temporaryRequests;
        this.sessionFactory = sessionFactory;
        this.totals = new AllConnectionsTotals(this::slowestAt, heap, loop::nanoTime);
        this.flags = flags;
        this.predecessors = new Predecessors(loop);
        this.quotaAccounts =
                new QuotaAccounts(access, loop, destinations.creators().counts());
    }

    public QuotaAccounts quotaAccounts() {
        return quotaAccounts;
    }

    public Predecessors predecessors() {
        return predecessors;
    }

    public SiteStore site() {
        return site;
    }

    public RedeliveryFlags redeliveryFlags() {
        return flags;
    }

    private String slowestAt(MessageQueue queue) {
        String slowest = "none";
        long slowestMs = Long.MAX_VALUE;
        long nowMs = clock.time();
        for (BrokerConnection connection : queue.consumerCount() == 0 ? List.<BrokerConnection>of() : byId.values()) {
            for (BrokerConsumer consumer : connection.consumers().all()) {
                long busyMs = Math.max(consumer.sinceMs(), consumer.acknowledgedMs(nowMs));
                if (consumer.queue() == queue && !consumer.isClosed() && busyMs < slowestMs) {
                    slowestMs = busyMs;
                    slowest = connection.name() + " address=" + connection.address() + " unacknowledged="
                            + consumer.unacknowledgedCount() + " silentMs=" + Math.max(0, nowMs - busyMs);
                }
            }
        }
        return slowest;
    }

    /** The connection that a handshake created or resumed. */
    public record AdmittedConnection(BrokerConnection connection, boolean isResumed) {}

    /**
     * Creates or resumes a connection.
     *
     * @param user null for an anonymous client
     * @param name the name that the client gave the connection
     */
    public AdmittedConnection admit(
            ClientSocket clientSocket, User user, ConnectionId id, String clientId, String name, boolean isResuming)
            throws RequestRejectedException {
        BrokerConnection known = byId.get(id);
        if (known != null && !User.isSame(known.user(), user)) {
            throw new RequestRejectedException(ErrorCode.AUTHENTICATION_FAILED, "connection belongs to another user");
        }
        if (!clientSocket.isWithinSocketBudget(AllConnectionsTotals.isAdministrator(user, clientSocket))) {
            throw new RequestRejectedException(
                    ErrorCode.TOO_MANY_CONNECTIONS,
                    "too many sockets for the open file limit or the heap: budget="
                            + socketUsage().socketBudget());
        }
        if (known != null && (known.isGateway() || clientSocket.isGateway())
                || isResuming && clientSocket.isGateway()) {
            throw new RequestRejectedException(ErrorCode.PROTOCOL_VIOLATION, "a gateway's connection cannot resume");
        }
        if (known != null && !isResuming && !known.sessions().isEmpty()) {
            // 1. The client's first Hello is delayed. 2. It connects again, and works. 3. The first Hello arrives.
            throw new RequestRejectedException(ErrorCode.TAKEN_OVER, "the same client has connected again");
        }
        if (known != null && (!isResuming || !known.clientId().equals(clientId))) {
            closeAndRemove(known, false);
            known = null;
        }
        if (known == null) {
            boolean isSupervisor = isSupervisor(clientSocket, name);
            if (!isSupervisor) {
                checkRoom(clientSocket.isGateway());
            }
            ClientQuotas quotas = admitToQuota(user, clientId, isResuming);
            totals.admitConnection(user, clientSocket);
            freeClientId(clientId);
            BrokerConnection connection = newConnection(user, quotas, id, clientId, clientSocket.gatewayProtocol());
            quotas.add(Quota.CONNECTIONS, 1);
            gatewayCount += connection.isGateway() ? 1 : 0;
            if (isSupervisor) {
                supervisors.add(connection);
            }
            byId.put(id, connection);
            byNumber.put(connection.number(), connection);
            if (!clientId.isEmpty()) {
                byClientId.put(clientId, connection);
            }
            connection.attach(clientSocket, name, isResuming);
            return new AdmittedConnection(connection, false);
        }
        if (known.user() != user) {
            // The directory was asked again. As after a reload, the resume tells the client what it may no longer do.
            known.changeUser(user);
        }
        dropPreviousSocket(known);
        known.attach(clientSocket, name, isResuming);
        return new AdmittedConnection(known, true);
    }

    private ClientQuotas admitToQuota(User user, String clientId, boolean isResuming) throws RequestRejectedException {
        ClientQuotas quotas = quotaAccounts.login(user);
        // A restarted application replaces the detached connection that has its client id.
        BrokerConnection holder = byClientId.get(clientId);
        boolean replacesOwn = holder != null && holder.quotas().creator().equals(quotas.creator());
        quotas.check(Quota.CONNECTIONS, replacesOwn ? 0 : 1, isResuming);
        return quotas;
    }

    /**
     * Returns the user of a connection, attached or detached; null if there is no such connection, or it is anonymous.
     */
    public User userOf(ConnectionId id) {
        BrokerConnection connection = byId.get(id);
        return connection == null ? null : connection.user();
    }

    private BrokerConnection newConnection(
            User user, ClientQuotas quotas, ConnectionId id, String clientId, String gatewayProtocol) {
        CurrentConnectionSocket socket = new CurrentConnectionSocket(gatewayProtocol);
        ShardAccess shards = new ShardAccess(
                destinations.policies(),
                use -> socket.write(clientSocket -> frames.shareUse(clientSocket, use)),
                use -> List.copyOf(supervisors)
                        .forEach(each -> each.authorizer().shards().relay(use)));
        return new BrokerConnection(
                numbers.next(byNumber::containsKey),
                clock.time(),
                new SendingConnectionIdentity(id, clientId),
                socket,
                new ConnectionAuthorizer(
                        access, heap, effects.reserve(), shards, destinations.addresses(), user, quotas, socket),
                new ConsumedQueueRecorder(socket.isGateway() ? id.asGateway() : id, flags, effects, loop),
                totals,
                sessionFactory,
                abandoned);
    }

    /**
     * Any client can claim the name, so the room is bounded: each shard's supervisor, and that of its former leader.
     */
    private boolean isSupervisor(ClientSocket socket, String name) {
        ShardMap map = destinations.shards().map();
        return map != null
                && !socket.isGateway()
                && name.equals(SupervisedShard.CONNECTION_NAME)
                && supervisors.size() < 2 * map.addresses().size();
    }

    /** Whether a connection is that of a shard's supervisor. */
    boolean isSupervisor(BrokerConnection connection) {
        return supervisors.contains(connection);
    }

    /** The gateways' connections are counted apart, so that they cannot lock out JMS clients and administrators. */
    private void checkRoom(boolean isGateway) throws RequestRejectedException {
        int limit = settings.limits().connections();
        int count = isGateway ? gatewayCount : byId.size() - gatewayCount - supervisors.size();
        if (count >= limit) {
            String kind = isGateway ? "AMQP and STOMP connections" : "connections";
            throw new RequestRejectedException(
                    ErrorCode.TOO_MANY_CONNECTIONS, "too many " + kind + ": count=" + count + " limit=" + limit);
        }
    }

    /** A detached connection gives up its client id: the same application has presumably been restarted. */
    private void freeClientId(String clientId) throws RequestRejectedException {
        BrokerConnection holder = byClientId.get(clientId);
        if (holder != null) {
            if (holder.clientSocket() != null) {
                throw new RequestRejectedException(
                        ErrorCode.CLIENT_ID_IN_USE,
                        "client id in use: clientId=" + clientId + " by="
                                + holder.clientSocket().remoteAddress());
            }
            closeAndRemove(holder, false);
        }
    }

    private void dropPreviousSocket(BrokerConnection connection) {
        BrokerEventLoop.Timer timer = graceTimers.remove(connection);
        if (timer != null) {
            timer.cancel();
        }
        disconnect(connection, ErrorCode.TAKEN_OVER, "the same client has connected again");
    }

    /** Reports the reason to the client and closes its socket; does nothing while the connection is detached. */
    private void disconnect(BrokerConnection connection, ErrorCode code, String reason) {
        connection.write(clientSocket -> {
            frames.disconnect(clientSocket, code, reason);
            clientSocket.close();
        });
    }

    /**
     * Disconnects a client that has lost consumers or permissions. One that cannot resume is closed in the next duty
     * cycle: requeuing its messages now could dead-letter them to a queue that the caller is deleting.
     */
    void interrupt(BrokerConnection connection, ErrorCode code, String reason) {
        disconnect(connection, code, reason);
        if (connection.isGateway()) {
            connection.detach();
            loop.schedule(0, () -> {
                if (byId.get(connection.id()) == connection) {
                    closeAndRemove(connection, false);
                }
            });
        }
    }

    /** Closes a connection whose socket has ended or, if the client may resume, detaches it for the grace period. */
    public void onSocketEnded(BrokerConnection connection, ClientSocket clientSocket, ConnectionEnding ending) {
        if (connection.clientSocket() != clientSocket) {
            return;
        }
        connection.detach();
        if (ending != ConnectionEnding.RESUMABLE || connection.isGateway()) {
            closeAndRemove(connection, ending == ConnectionEnding.CLOSED);
            return;
        }
        int graceMs = destinations.shards().resumeGraceMs(settings.resumeGraceMs());
        LOGGER.info(
                "connection lost: client={} peer={} graceMs={}",
                connection.name(),
                clientSocket.remoteAddress(),
                graceMs);
        graceTimers.put(connection, loop.schedule(graceMs, () -> abandon(connection)));
        connection.consumers().onLost(predecessors, () -> abandon(connection));
    }

    private void abandon(BrokerConnection connection) {
        if (connection.clientSocket() == null && byId.get(connection.id()) == connection) {
            LOGGER.info("connection abandoned after the resume grace period: client={}", connection.name());
            closeAndRemove(connection, false);
        }
    }

    /** Closes a connection and requeues its unacknowledged messages. */
    private void closeAndRemove(BrokerConnection connection, boolean isOrderly) {
        dropPreviousSocket(connection);
        connection.close(isOrderly);
        temporaryRequests.deleteAllOf(connection);
        if (byId.remove(connection.id(), connection)) {
            gatewayCount -= connection.isGateway() ? 1 : 0;
            connection.quotas().add(Quota.CONNECTIONS, -1);
        }
        supervisors.remove(connection);
        byNumber.remove(connection.number(), connection);
        byClientId.remove(connection.clientId(), connection);
    }

    /** Returns the connections from the given number on, in the order of their numbers. */
    Collection<BrokerConnection> from(int number) {
        return byNumber.tailMap(number, true).values();
    }

    /** The open transactions of all sessions. */
    public Stream<TransactionSendBuffer> transactions() {
        return byNumber.values().stream()
                .flatMap(connection -> connection.sessions().stream())
                .map(BrokerSession::transaction);
    }

    /** Finds a connection by its id as reports show it. Transaction listings show it as a UUID, with dashes. */
    Optional<BrokerConnection> find(String id) {
        String plain = id.replace("-", "");
        if (plain.length() != 2 * LONG_HEX_DIGITS || !plain.chars().allMatch(HexFormat::isHexDigit)) {
            return Optional.empty();
        }
        return Optional.ofNullable(byId.get(new ConnectionId(
                HexFormat.fromHexDigitsToLong(plain, 0, LONG_HEX_DIGITS),
                HexFormat.fromHexDigitsToLong(plain, LONG_HEX_DIGITS, plain.length()))));
    }

    /**
     * Closes a connection permanently at an administrator's request, and requeues its unacknowledged messages.
     *
     * @param id the connection id as reports show it
     */
    public void close(String id) throws RequestRejectedException {
        BrokerConnection connection = find(id).orElseThrow(
                        () -> new RequestRejectedException(ErrorCode.CLOSED, "no such connection: connection=" + id));
        LOGGER.warn("connection closed by an administrator: client={}", connection.name());
        close(connection, ErrorCode.CLOSED_BY_ADMINISTRATOR, "an administrator closed this connection");
    }

    /** Closes a connection at once. The code must be one after which its client does not resume. */
    void close(BrokerConnection connection, ErrorCode code, String reason) {
        disconnect(connection, code, reason);
        connection.detach();
        closeAndRemove(connection, false);
    }

    /** Adds the connections, sessions and consumers to a heap census. */
    public void count(HeapBudget.Tally tally) {
        byId.values().forEach(connection -> ConnectionHeapEstimator.count(connection, tally));
    }

    public BrokerEventLoop.SocketUsage socketUsage() {
        return loop.socketUsage();
    }

    /** Returns the number of connections, including detached ones. */
    public int count() {
        return byId.size();
    }

    /** Returns the number of detached connections that may still resume. */
    public int lostCount() {
        return graceTimers.size();
    }

    /** Returns the number of sessions of all connections. */
    public int sessionCount() {
        return totals.sessions();
    }

    /** Returns the number of consumers of all connections, including closed ones with unacknowledged messages. */
    public int consumerCount() {
        return totals.consumers();
    }

    /**
     * Returns how many requests have failed with an exception that {@link RequestFailureGuard} caught, since the broker
     * started.
     */
    public long failedRequestCount() {
        return totals.failedRequests();
    }

    /** Whether the connection exists and the journal records that it may hold messages of the queue. */
    public boolean isAttached(ConnectionId id, MessageQueue queue) {
        BrokerConnection connection = byId.get(id);
        return connection != null && connection.consumedQueues().isAttached(queue);
    }

    /**
     * Closes the consumers of deleted queues. Their clients reconnect, and then learn whether they can reopen them.
     *
     * @param name what has been deleted, for the clients' errors
     */
    public void dropConsumers(Set<MessageQueue> queues, String name) {
        for (BrokerConnection connection : List.copyOf(byId.values())) {
            if (connection.consumers().dropAll(queues::contains, false)) {
                interrupt(connection, ErrorCode.DESTINATION_DELETED, "deleted: name=" + name);
            }
        }
    }

    /**
     * Applies a change of users or permissions by disconnecting the affected clients. Such a client reconnects
     * automatically and then learns what is no longer permitted, or fails to log in if its user was removed or its
     * password changed.
     */
    public void onUsersChanged() {
        quotaAccounts.onUsersChanged();
        for (BrokerConnection connection : List.copyOf(byId.values())) {
            String reason = connection.onUsersChanged(access.users());
            if (reason != null) {
                interrupt(connection, ErrorCode.NOT_AUTHORIZED, reason);
            }
        }
    }

    /** Returns the writers of each connection's queue attachments. */
    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> statements = new ArrayList<>();
        byId.values().forEach(connection -> statements.add(connection.consumedQueues()::recordAttachments));
        statements.add(flags::record);
        return statements;
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        byId.values().forEach(connection -> connection.consumedQueues().recordAttachmentsAgain(position, budget));
        flags.recordAgain(position, budget);
    }

    @Override
    public long recordedLength() {
        return (long) RECORD_LENGTH * (totals.consumers() + flags.count());
    }

    /** Disconnects all clients at broker shutdown. */
    public void closeAll(ErrorCode code, String reason) {
        for (BrokerConnection connection : byId.values()) {
            disconnect(connection, code, reason);
            if (connection.isGateway()) {
                // The end of its socket must not write to the journal of a stopped broker.
                connection.detach();
            }
        }
    }

    /** Adds the references held by sessions and consumers to the audit, and verifies their totals. */
    public void audit(ReferenceCountCheck check) {
        long sessionCount = 0;
        long consumerCount = 0;
        long quotaCount = 0;
        for (BrokerConnection connection : byId.values()) {
            if (connection.quotas().isCounted()) {
                quotaCount += 1
                        + connection.temporaries().size()
                        + connection.consumers().all().stream()
                                .filter(consumer -> !consumer.isClosed())
                                .count();
            }
            for (BrokerSession session : connection.sessions()) {
                session.transaction().audit(check);
                session.blocked().audit(check);
                session.consumers().values().forEach(consumer -> consumer.audit(check));
                sessionCount++;
                consumerCount += session.consumers().size();
            }
        }
        check.compare("quota usage differs:", quotaAccounts.heldCount(), quotaCount);
        check.compare("session total differs:", totals.sessions(), sessionCount);
        check.compare("consumer total differs:", totals.consumers(), consumerCount);
    }
}
