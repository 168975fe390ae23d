package io.epona.jms.link;

import io.epona.jms.errors.Backpressure;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ConsumerHistory;
import io.epona.jms.session.BrokerWaits;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.XaParticipantRegistry;
import io.epona.jms.xa.XaSessionTransport;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.loop.FailureScope;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.ShardPromotion;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.SharedUse;
import jakarta.jms.JMSException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import javax.transaction.xa.XAException;

/**
 * A logical connection to a broker that survives the loss of its socket. It connects at once, but performs the
 * handshake only when its client id is final; from then on it reconnects transparently. Any thread; blocking methods
 * are marked.
 */
public final class ResumableConnection implements XaSessionTransport {
    private static final AsyncLogger LOG = AsyncLogger.of(ResumableConnection.class);
    private static final long WATCH_INTERVAL_MS = 1_000;

    private final SharedClientResources resources;
    private final EponaUri uri;
    private final SharedClientEventLoop.Lease lease;
    private final ClientLoop loop;
    private final FailureScope scope;
    private final Runnable failureWatcher = this::checkScope;
    private final CompletableFuture<Void> disconnected;
    private final FrameWriter writer;
    private final FrameRoutingTable routingTable = new FrameRoutingTable();
    private final TemporaryDestinationRegistry temporaryNames =
            new TemporaryDestinationRegistry(() -> openSession(false), this::shard, this::isResumed, this::countsUsage);
    private final ConsumerHistory consumerHistory = new ConsumerHistory();
    private final ConnectionLifecycle lifecycle;
    private final ShardListener shards;
    private final ConnectionListener listener;
    private final ReentrantLock handshakeLock = new ReentrantLock();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final RandomGenerator random;
    private volatile boolean isCloseRequested;

    /** The latest handshake; null before the first. Guarded by the handshake lock. */
    private Handshake handshake;

    private record Handshake(String clientId, CompletableFuture<Void> outcome) {}

    /** @param sibling the same connection's link to another shard; null for none */
    private ResumableConnection(
            BrokerUriAndCredentials target,
            SharedClientResources resources,
            ResumableConnection sibling,
            ShardListener shards,
            ConnectionListener listener) {
        lease = sibling == null ? resources.loop().acquire() : resources.loop().retain(sibling.lease);
        scope = sibling == null ? lease.loop().failures().newScope() : sibling.scope;
        disconnected = resources.platform().newFuture();
        this.shards = shards;
        this.resources = resources;
        this.uri = target.uri();
        this.loop = lease.loop();
        loop.busyPoll().add(uri.option(UriOption.BUSY_POLL_US));
        this.listener = listener;
        random = resources.platform().newRandom();
        writer = new FrameWriter(loop, scope);
        lifecycle = new ConnectionLifecycle(
                target,
                lease,
                scope,
                writer,
                routingTable,
                new ConnectionResumer(writer, routingTable, temporaryNames, consumerHistory, listener),
                shards,
                listener);
        loop.failures().watch(failureWatcher);
    }

    /** Event loop. */
    private void checkScope() {
        try {
            if (scope.hasFailed()) {
                lifecycle.onScopeFailed();
            }
        } finally {
            if (scope.hasFailed() && isClosed.get()) {
                // The failure may have hit the close itself.
                disconnected.complete(null);
            }
        }
    }

    /**
     * Connects a socket and authenticates the user, if there is one. Blocks for at most the connect timeout per host.
     *
     * @throws JMSException with {@link ErrorCode#CONNECT_FAILED}, naming every address tried
     * @throws jakarta.jms.JMSSecurityException if the user does not exist or the password is wrong
     */
    public static ResumableConnection connect(BrokerUriAndCredentials target, ConnectionListener listener)
            throws JMSException {
        return connect(target, SharedClientResources.SHARED, ShardListener.NONE, listener);
    }

    /** Creates the link to a further shard, which {@link #connectInBackground} starts. */
    public ResumableConnection newSibling(BrokerUriAndCredentials target, ShardListener owner) {
        return new ResumableConnection(target, resources, this, owner, listener);
    }

    /**
     * Like the overload without a runtime, but shares resources only with connections of the given runtime, and may
     * route.
     */
    public static ResumableConnection connect(
            BrokerUriAndCredentials target,
            SharedClientResources resources,
            ShardListener shards,
            ConnectionListener listener)
            throws JMSException {
        ResumableConnection connection = new ResumableConnection(target, resources, null, shards, listener);
        boolean isConnected = false;
        try {
            connection.await(connection.begin(connection.lifecycle::connect), "connect");
            isConnected = true;
        } finally {
            if (!isConnected) {
                connection.close();
            }
        }
        return connection;
    }

    /**
     * Performs the handshake, unless it was done before. Blocks. An interrupt ends only the wait, which the next call
     * continues.
     *
     * @param clientId the JMS client id, empty for none
     * @throws jakarta.jms.InvalidClientIDException if the client id is in use; the caller may try another
     */
    public void handshake(String clientId) throws JMSException {
        handshakeLock.lock();
        try {
            if (handshake == null || handshake.outcome().isCompletedExceptionally()) {
                handshake = new Handshake(clientId, begin(outcome -> lifecycle.handshake(clientId, outcome)));
            } else if (!handshake.clientId().equals(clientId)) {
                throw JmsExceptionFactory.of(
                        ErrorCode.ILLEGAL_STATE,
                        "an earlier call has fixed the client id: clientId=" + handshake.clientId());
            }
            await(handshake.outcome(), "handshake clientId=" + clientId);
        } finally {
            handshakeLock.unlock();
        }
    }

    private CompletableFuture<Void> begin(Consumer<CompletableFuture<Void>> action) throws JMSException {
        CompletableFuture<Void> outcome = resources.platform().newFuture();
        execute(() -> action.accept(outcome));
        return outcome;
    }

    private void await(CompletableFuture<Void> outcome, String what) throws JMSException {
        BrokerWaits.setWaiting(true, loop);
        try {
            outcome.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsExceptionFactory.of(ErrorCode.INTERRUPTED, "interrupted: " + what, e);
        } catch (ExecutionException e) {
            JMSException failure = (JMSException) e.getCause();
            Backpressure.onError(failure.getErrorCode());
            throw failure;
        } finally {
            BrokerWaits.setWaiting(false, loop);
        }
    }

    /**
     * @throws jakarta.jms.IllegalStateException if the connection was closed meanwhile and the event loop has stopped
     */
    private void execute(Runnable task) throws JMSException {
        if (!EventLoops.execute(loop, task)) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "connection is closed");
        }
    }

    /** Keeps trying to connect and to perform the handshake. Does not block. */
    public void connectInBackground(String clientId) {
        EventLoops.execute(loop, () -> lifecycle.connectInBackground(clientId));
    }

    /** Blocks until the broker has opened the session. The handshake must be complete. */
    public ClientSession openSession(boolean isTransacted) throws JMSException {
        ClientSession session = addSession(isTransacted, null);
        try {
            session.awaitOpen(() -> false);
            return session;
        } catch (JMSException e) {
            // The broker may have opened the session, and would reject the next one with its number.
            session.discard();
            throw e;
        }
    }

    /**
     * Adds a session, which is opened as soon as there is a link. Does not block.
     *
     * @param sibling the same JMS session on another shard, whose lock and producer id this one shares; null for none
     */
    public ClientSession addSession(boolean isTransacted, ClientSession sibling) {
        return addSession(isTransacted, sibling, sibling == null ? newProducerId() : sibling.producerId());
    }

    /**
     * Like {@link #addSession}, on a shard that may remember an earlier part of the session, and would discard the new
     * part's sends as duplicates. So the part gets another producer id, which has the same slot.
     */
    public ClientSession addSessionAgain(boolean isTransacted, ClientSession sibling) {
        long id = newProducerId();
        while (ShardRule.slotOfProducer(id) != ShardRule.slotOfProducer(sibling.producerId())) {
            id = newProducerId();
        }
        return addSession(isTransacted, sibling, id);
    }

    private ClientSession addSession(boolean isTransacted, ClientSession sibling, long producerId) {
        int number = routingTable.nextSession();
        SessionLock lock = sibling == null ? new SessionLock(loop, scope, resources.platform()) : sibling.lock();
        ClientSession session = new ClientSession(
                this,
                number,
                uri,
                writer,
                new SessionLink(lock, uri.option(UriOption.REQUEST_TIMEOUT_MS), lifecycle.silence()),
                producerId,
                isTransacted);
        ErrorCodeAndText failure = lifecycle.failure();
        if (failure != null) {
            // At once, because the caller may choose another connection for an XA branch.
            session.events().onFailure(failure);
        }
        if (!EventLoops.execute(loop, () -> lifecycle.add(number, session))) {
            session.events().onFailure(new ErrorCodeAndText(ErrorCode.CLOSED, "connection is closed"));
        }
        return session;
    }

    public ClientLoop loop() {
        return loop;
    }

    /** See {@link FrameWriter#messageLimit}. */
    public int messageLimit() {
        return writer.messageLimit();
    }

    /** Tells the shard that no later send is routed by an earlier map. Does nothing while disconnected. */
    public void confirmMap(long version) {
        writer.write(ConnectionFrameEncoder.shardMapApplied(version));
    }

    /** Whether all sessions have resumed on a socket, which a deferred close keeps open. */
    public boolean isResumed() {
        return lifecycle.isConnected();
    }

    /** Passes on a message from another shard. Does nothing while disconnected. */
    public void relay(BranchResolution resolution) {
        writer.write(new OutgoingFrame(BranchResolution.MAX_LENGTH, resolution::encode));
    }

    /** The same for a shared use. */
    public void relay(SharedUse use) {
        writer.write(new OutgoingFrame(use.maxLength(), use::encode));
    }

    /** Passes on another shard's message about a hold. */
    public void relay(HoldResolution resolution) {
        writer.write(new OutgoingFrame(resolution.maxLength(), resolution::encode));
    }

    /** The last forced promotion of the broker's site; 0 if there was none. The handshake must be complete. */
    public long forcedMs() {
        return lifecycle.forcedMs();
    }

    /** Acts as if the broker had announced a promotion. */
    public void onShardsPromoted(ShardPromotion promotion) {
        EventLoops.execute(loop, () -> lifecycle.onShardsPromoted(promotion));
    }

    /**
     * Reconnects to the hosts of another URI from now on, which lead to the same broker. An established link stays.
     * Event loop.
     */
    public void readdress(EponaUri next) {
        lifecycle.readdress(next);
    }

    /** Fails the connection without reporting it. Event loop. */
    public void abort(ErrorCodeAndText reason) {
        lifecycle.abort(reason);
    }

    @Override
    public int shard() {
        return shards.shard();
    }

    /**
     * Producer ids must be unique across all clients, or the broker would discard sends as duplicates. 0 means none.
     */
    private long newProducerId() {
        long id = random.nextLong();
        while (id == 0) {
            id = random.nextLong();
        }
        return id;
    }

    /**
     * Disconnects, so that the broker discards the connection's state. Close the sessions first. Blocks until the
     * broker has read the disconnect, for a second or two at most unless a large message is on its way: a process that
     * exits without it would leave its messages locked for a while. The close is deferred while a closed session takes
     * part in an XA branch that can still be completed.
     */
    public void close() {
        isCloseRequested = true;
        if (routingTable.sessions().stream().noneMatch(ClientSession::isCloseDeferred)) {
            end();
        } else if (isWatched.compareAndSet(false, true)) {
            EventLoops.execute(loop, this::pollDeferredClose);
        }
    }

    /**
     * Whether {@link #close} would keep the socket open for an XA branch, so that no disconnect closes the other
     * sessions.
     */
    public boolean isInAnyBranch() {
        return routingTable.sessions().stream()
                .anyMatch(session -> sharedBranches().involves(session.branches()));
    }

    /** Like {@link #close}, but never deferred: no transaction manager is left to complete the XA branches. */
    public void abandon() {
        isCloseRequested = true;
        end();
    }

    /**
     * Polls a deferred close: a transaction manager that was undeployed with its application completes nothing. Event
     * loop.
     */
    private void pollDeferredClose() {
        boolean isUsed = routingTable.sessions().stream()
                .anyMatch(
                        session -> session.isCloseDeferred() && sharedBranches().canEnd(session.branches()));
        if (isUsed && !isClosed.get()) {
            loop.schedule(this::pollDeferredClose, WATCH_INTERVAL_MS, TimeUnit.MILLISECONDS);
        } else {
            end();
        }
    }

    private void end() {
        if (isClosed.compareAndSet(false, true)) {
            loop.busyPoll().remove(uri.option(UriOption.BUSY_POLL_US));
            loop.execute(() -> lifecycle.close(() -> disconnected.complete(null)));
            if (loop.inEventLoop()) {
                // The event loop cannot wait for its own termination.
                disconnected.thenRun(() -> resources
                        .platform()
                        .newSharedThread(this::releaseLoop, "epona-client-end")
                        .start());
            } else {
                disconnected.join();
                releaseLoop();
            }
        }
    }

    private void releaseLoop() {
        loop.failures().unwatch(failureWatcher);
        resources.loop().release(lease);
    }

    @Override
    public XaParticipantRegistry sharedBranches() {
        return resources.participants(shard());
    }

    @Override
    public CloseDeadline closeDeadline() {
        return CloseDeadline.of(loop, uri, lifecycle.silence()::unresponsiveNs);
    }

    @Override
    public boolean isConnected() {
        return !isCloseRequested && lifecycle.isConnected();
    }

    /** Whether a new session would be opened now, although others may still be resuming. */
    public boolean hasSocket() {
        return writer.isAttached();
    }

    public TemporaryDestinationRegistry temporaryNames() {
        return temporaryNames;
    }

    @Override
    public int protocolVersion() {
        return lifecycle.broker().protocolVersion();
    }

    private boolean countsUsage() {
        return lifecycle.broker().countsUsage();
    }

    @Override
    public boolean checksSends() {
        return lifecycle.broker().checksSends();
    }

    /**
     * Whether the broker that it is or was last connected to sets {@code JMSXUserID}; false before the first handshake.
     */
    public boolean verifiesSender() {
        return lifecycle.broker().verifiesSender();
    }

    /** The incarnation of the broker that it is or was last connected to; 0 before the first handshake. */
    public long brokerIncarnation() {
        return lifecycle.broker().incarnation();
    }

    @Override
    public ConsumerHistory consumerHistory() {
        return consumerHistory;
    }

    @Override
    public int nextConsumer() {
        return routingTable.nextConsumer();
    }

    @Override
    public int addRequest(int session) {
        return routingTable.addRequest(session);
    }

    @Override
    public void add(ClientConsumer consumer) {
        routingTable.add(consumer);
    }

    @Override
    public void remove(ClientConsumer consumer) {
        routingTable.remove(consumer);
    }

    @Override
    public boolean isOpen(int session) {
        return routingTable.session(session) != null;
    }

    @Override
    public long queryBranchTimeoutMs() throws JMSException, XAException {
        ClientSession session = openSession(false);
        try {
            return new XaDefaultTimeoutQuery(session).ask();
        } finally {
            session.close(closeDeadline(), false);
        }
    }

    @Override
    public void report(ErrorCodeAndText warning) {
        LOG.warn("{} code={}", warning.text(), warning.code().label());
        listener.onWarning(warning.toException());
    }

    @Override
    public void reportClosedConsumer(ErrorCodeAndText reason) {
        LOG.warn("{} code={}", reason.text(), reason.code().label());
        listener.onConsumerClosed(reason.toException());
    }

    @Override
    public void remove(int session) {
        routingTable.removeSession(session);
        EventLoops.execute(loop, lifecycle::checkResumed);
        if (isCloseRequested) {
            close();
        }
    }
}
