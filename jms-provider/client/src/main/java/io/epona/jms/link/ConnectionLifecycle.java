package io.epona.jms.link;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.CutTokens;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.SilenceClock;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ConnectionEnding;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.FailureScope;
import io.epona.protocol.shard.ShardPromotion;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.FrameSessions;
import io.epona.protocol.wire.WelcomeDecoder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The state machine of a connection: connect, handshake, reconnect and resume, failure and close. Event loop only. */
final class ConnectionLifecycle implements FrameReader.Owner {
    private static final AsyncLogger LOG = AsyncLogger.of(ConnectionLifecycle.class);
    private static final ErrorCodeAndText CLOSED = new ErrorCodeAndText(ErrorCode.CLOSED, "connection is closed");

    private final EponaUri uri;
    private final LoginMethod login;
    private final LoginAttempts attempts;
    private final SiteTracker site;
    private final CutTokens cutTokens;
    private final DeploymentMemory memory;
    private final ClientLoop loop;
    private final FailureScope scope;
    private final FrameWriter writer;
    private final FrameRoutingTable routingTable;
    private final ConnectionResumer resumer;
    private final InboundFrameRouter router;
    private final LargeArrayAllocator allocator;
    private final ConnectionListener listener;
    private final ShardListener shards;
    private final BrokerDialer dialer;
    private final ReconnectScheduler reconnects;
    private final Heartbeats heartbeats;
    private final LinkCloser closer;
    private final SessionPermits permits = new SessionPermits();
    private final RepeatedFailureLimit repeats = new RepeatedFailureLimit();
    private ConnectionIdentity identity;
    private volatile ConnectionState state = ConnectionState.NEW;
    private FrameReader reader;
    /** Completed when the first connect or the first handshake ends. */
    private CompletableFuture<Void> waiting = new CompletableFuture<>();

    private final ReconnectBackoff initialBackoff;
    /** The deadline for retrying the initial connect. */
    private long firstDeadlineNs;

    private boolean isHandshakeRequested;
    /** Read before the hello: the first shard may be added while a welcome is in transit. */
    private boolean expectsShard;

    private boolean hasBeenLost;
    private boolean isScopeFailureHandled;
    private volatile ErrorCodeAndText failure;
    /** Why the broker has been unreachable for longer than the resume timeout; usually null. */
    private String outage;

    private volatile BrokerProfile broker = BrokerProfile.UNKNOWN;

    ConnectionLifecycle(
            BrokerUriAndCredentials target,
            SharedClientEventLoop.Lease lease,
            FailureScope scope,
            FrameWriter writer,
            FrameRoutingTable routingTable,
            ConnectionResumer resumer,
            ShardListener shards,
            ConnectionListener listener) {
        this.shards = shards;
        this.uri = target.uri();
        RandomGenerator random = lease.platform().newRandom();
        identity = ConnectionIdentity.of(uri, random);
        initialBackoff = new ReconnectBackoff(random);
        login = new LoginMethod(target, lease);
        site = new SiteTracker(lease.epochs(), target.entryAddress(), shards, this::leaveSite);
        cutTokens = lease.cutTokens();
        this.memory = target.memory();
        this.loop = lease.loop();
        this.scope = scope;
        this.allocator = lease.allocator();
        this.writer = writer;
        this.routingTable = routingTable;
        this.resumer = resumer;
        this.listener = listener;
        router = new InboundFrameRouter(routingTable, permits, shards, lease, writer, this::checkResumed, this::onMap);
        dialer = new BrokerDialer(uri, lease, this::onConnected, this::dropUnwelcomed, this::onRoundFailed);
        attempts = new LoginAttempts(target, login, loop, dialer);
        reconnects = new ReconnectScheduler(uri, loop, new ReconnectBackoff(random), dialer, this::onResumeTimeout);
        heartbeats = new Heartbeats(loop, writer, site);
        closer = new LinkCloser(loop, uri.option(UriOption.CONNECT_TIMEOUT_MS));
    }

    /** From the last handshake; any thread. */
    BrokerProfile broker() {
        return broker;
    }

    /** Whether a socket to a broker is established, with all sessions resumed; any thread. */
    boolean isConnected() {
        ConnectionState current = state;
        return (current == ConnectionState.LIVE || current == ConnectionState.IDLE) && !scope.hasFailed();
    }

    /** Why the connection has failed permanently, or null; any thread. */
    ErrorCodeAndText failure() {
        return failure;
    }

    /** Any thread. */
    SilenceClock silence() {
        return heartbeats;
    }

    private void moveTo(ConnectionState next) {
        if (!state.permits(next)) {
            throw new IllegalStateException("illegal connection state transition: from=" + state + " to=" + next);
        }
        state = next;
    }

    /** Connects the first socket. */
    void connect(CompletableFuture<Void> outcome) {
        ErrorCodeAndText rejection = attempts.knownRejection();
        if (rejection != null) {
            fail(outcome, login.withAdvice(rejection));
        } else if (beginWait(outcome)) {
            startDialing();
        }
    }

    /** Returns false, and fails the outcome, if the connection has ended. */
    private boolean beginWait(CompletableFuture<Void> outcome) {
        waiting = outcome;
        if (state == ConnectionState.CLOSED || failure != null) {
            fail(waiting, state == ConnectionState.CLOSED ? CLOSED : failure);
        }
        return !waiting.isDone();
    }

    /** Connects to a further shard like a connection that is lost, so that sessions can be added and used meanwhile. */
    void connectInBackground(String clientId) {
        if (state == ConnectionState.NEW) {
            identity = identity.withClientId(clientId);
            moveTo(ConnectionState.LOST);
            reconnects.onLost("not connected yet");
        }
    }

    /** See {@link BrokerDialer#readdress}. */
    void readdress(EponaUri next) {
        dialer.readdress(next);
    }

    private void startDialing() {
        startFirstDeadline();
        moveTo(ConnectionState.DIALING);
        dialer.startRound();
    }

    private void startFirstDeadline() {
        firstDeadlineNs = loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(uri.option(UriOption.CONNECT_TIMEOUT_MS));
    }

    /** Starts the handshake on the first link, or on a new one if that was lost. */
    void handshake(String clientId, CompletableFuture<Void> outcome) {
        if (!beginWait(outcome)) {
            return;
        }
        isHandshakeRequested = true;
        identity = identity.withClientId(clientId);
        if (state == ConnectionState.IDLE) {
            startFirstDeadline();
            dialer.allowRound();
            sendHello();
        } else {
            startDialing();
        }
    }

    private FrameListener onConnected(FrameLink link) {
        dropUnwelcomed();
        FrameReader connected = new FrameReader(link, this, router, allocator, scope);
        reader = connected;
        Runnable onAuthenticated = () -> {
            if (reader == connected) {
                attempts.onAccepted();
                onReachable();
            }
        };
        if (login.isAnonymous()) {
            onReachable();
        } else {
            connected.authenticate(login.newHandshake(identity.connectionId(), this::admit, onAuthenticated));
        }
        return connected;
    }

    private void admit(FrameReader from, String secret, Runnable send) {
        if (from == reader && dialer.isLinkCurrent()) {
            attempts.begin(secret, state == ConnectionState.LOST, send, from::end);
        }
    }

    /** The broker has accepted the link and authenticated the user, if there is one. */
    private void onReachable() {
        if (state == ConnectionState.LOST || isHandshakeRequested) {
            sendHello();
        } else {
            dialer.onSucceeded();
            moveTo(ConnectionState.IDLE);
            waiting.complete(null);
        }
    }

    private void sendHello() {
        boolean isResumed = state == ConnectionState.LOST;
        if (state == ConnectionState.DIALING || state == ConnectionState.IDLE) {
            moveTo(ConnectionState.GREETING);
        }
        expectsShard = !isResumed && memory.hasShards();
        reader.sendHello(ConnectionFrameEncoder.hello(identity, isResumed, uri.option(UriOption.HEARTBEAT_MS), shards));
    }

    @Override
    public void onWelcome(FrameReader from, WelcomeDecoder welcome) {
        if (from != reader) {
            return;
        }
        ErrorCodeAndText mismatch = BrokerProfile.mismatchOf(welcome, expectsShard);
        if (mismatch != null) {
            from.end(mismatch);
            return;
        }
        AnnouncedEpoch epoch = AnnouncedEpoch.of(welcome);
        ErrorCodeAndText refusal = site.refusalOf(epoch);
        if (refusal == null) {
            onAccepted(from, welcome, site.accept(epoch));
        } else {
            reader = null;
            from.refuse(refusal);
            onHandshakeFailed(refusal);
        }
    }

    /** @param loss the warning of a forced promotion; usually null */
    private void onAccepted(FrameReader from, WelcomeDecoder welcome, ErrorCodeAndText loss) {
        dialer.onWelcomed(welcome, from.link(), successor -> heartbeats.onSuccessor(from, successor));
        repeats.onWelcomed(loop.nowNs());
        boolean isSameIncarnation = welcome.brokerIncarnation() == broker.incarnation();
        broker = BrokerProfile.of(welcome);
        permits.onWelcome(welcome);
        dialer.share(from.link());
        from.link().setMaxFrameLength((int) Math.min(Integer.MAX_VALUE, welcome.maxFrameLength()));
        from.link().enableFragments(new FrameSessions(routingTable::sessionOf));
        writer.forward(cutTokens);
        writer.attach(from.link(), broker.protocolVersion(), welcome.acceptsCompression() == 1, broker.messageLimit());
        long absentMs = heartbeats.absentMs();
        heartbeats.start(from, Math.max(1, welcome.heartbeatMs()), uri.vmName() == null);
        if (state == ConnectionState.GREETING) {
            moveTo(ConnectionState.LIVE);
            // A shard sends its map next, and that completes the handshake.
            if (welcome.sharded() != 1) {
                waiting.complete(null);
            }
        } else {
            outage = null;
            reconnects.onWelcomed();
            if (loss != null) {
                routingTable.sessions().forEach(session -> session.events().onForcedPromotion());
                listener.onWarning(loss.toException());
            }
            resumer.begin(isSameIncarnation, welcome.resumed() == 1, absentMs);
            checkResumed();
        }
    }

    @Override
    public void onShardsPromoted(ShardPromotion promotion) {
        site.onShardsPromoted(promotion);
    }

    private void leaveSite(ErrorCodeAndText reason) {
        if (reader != null && reader.isWelcomed()) {
            reader.refuse(reason);
        }
    }

    /** See {@link SiteTracker#forcedMs}. */
    long forcedMs() {
        return site.forcedMs();
    }

    @Override
    public void onCutToken(long token) {
        cutTokens.add(token);
    }

    private void onMap() {
        memory.onShardFound();
        waiting.complete(null);
    }

    @Override
    public boolean needsSocket() {
        return heartbeats.needsSocket(uri, routingTable.sessions());
    }

    @Override
    public void onTransferProgress(int number) {
        closer.onTransferProgress();
        ClientSession session = routingTable.session(number);
        if (session != null) {
            session.events().onTransferProgress();
        } else if (number == FrameSessions.CONNECTION) {
            routingTable.sessions().forEach(each -> each.events().onTransferProgress());
        }
    }

    /** Completes the resume once all sessions have resumed. */
    void checkResumed() {
        if (state != ConnectionState.LOST || reader == null || !reader.isWelcomed()) {
            return;
        }
        if (resumer.tryComplete()) {
            moveTo(ConnectionState.LIVE);
            if (hasBeenLost) {
                LOG.info(
                        "connection resumed: broker={} lostForMs={}",
                        reader.link().remoteAddress(),
                        reconnects.lostForMs());
            }
            reconnects.onLive();
            resumer.reportInterruptions();
            shards.onAttemptEnded(true);
        }
    }

    /** Registers a session, which is opened now or on the next resume. */
    void add(int number, ClientSession session) {
        routingTable.add(number, session);
        if (session.events().isDiscarded()) {
            routingTable.removeSession(number);
        } else if (failure != null) {
            session.events().onFailure(failure);
        } else if (state == ConnectionState.CLOSED) {
            session.events().onFailure(CLOSED);
        } else if (reader != null && reader.isWelcomed()) {
            permits.open(session.events(), state != ConnectionState.LIVE);
        } else if (outage != null) {
            session.events().onOverdue(outage);
        } else {
            session.events().onAddedWithoutLink();
        }
    }

    @Override
    public void onEnded(FrameReader from, ErrorCodeAndText reason) {
        dialer.onEnded(from.link());
        if (state == ConnectionState.CLOSED) {
            closer.onClosed();
            return;
        } else if (from != reader || scope.hasFailed()) {
            return;
        }
        if (!isFinal(reason)) {
            // A stopping broker disconnects its clients one by one, so the reconnect must not reuse this socket.
            from.link().stopSharing();
        }
        boolean wasWelcomed = reader.isWelcomed();
        reader = null;
        heartbeats.stop();
        router.onLinkEnded();
        ErrorCodeAndText repeated = wasWelcomed ? repeats.onEnded(reason, from.hasReassembled(), loop.nowNs()) : null;
        if (repeated != null) {
            fail(repeated);
            return;
        }
        switch (state) {
            case IDLE -> moveTo(ConnectionState.NEW);
            case DIALING, GREETING -> onHandshakeFailed(reason);
            case LIVE -> onLost(reason);
            case LOST -> onLostAgain(wasWelcomed, reason);
            default -> {
                // This side closed the link.
            }
        }
    }

    private static boolean isFinal(ErrorCodeAndText reason) {
        return ConnectionEnding.of(reason.code()) != ConnectionEnding.RESUMABLE;
    }

    private void onHandshakeFailed(ErrorCodeAndText reason) {
        if (isFinal(reason) || attempts.mayHaveCounted(reason)) {
            attempts.onFailed(reason);
            dialer.stop();
            moveTo(ConnectionState.NEW);
            fail(waiting, login.withAdvice(reason));
        } else {
            attempts.end();
            moveBackToDialing();
            dialer.fail(reason);
        }
    }

    private void moveBackToDialing() {
        if (state == ConnectionState.GREETING) {
            moveTo(ConnectionState.DIALING);
        }
    }

    private void onLost(ErrorCodeAndText reason) {
        if (isFinal(reason)) {
            fail(reason);
        } else {
            moveTo(ConnectionState.LOST);
            hasBeenLost = true;
            shards.onAttemptEnded(false);
            LOG.warn("connection lost: code={} reason={}", reason.code().label(), reason.text());
            routingTable.sessions().forEach(session -> session.events().onLinkLost(reason));
            reconnects.onLost(reason.text());
        }
    }

    private void onLostAgain(boolean wasWelcomed, ErrorCodeAndText reason) {
        if (isFinal(reason) && !login.isWorthRepeating(reason.code(), wasWelcomed, shards)) {
            attempts.onFailed(reason);
            fail(reason);
        } else if (wasWelcomed) {
            shards.onAttemptEnded(false);
            routingTable.sessions().forEach(session -> session.events().onLinkLost(reason));
            reconnects.onLost(reason.text());
        } else {
            dialer.fail(reason);
        }
    }

    private void onRoundFailed(ErrorCodeAndText reason) {
        dropUnwelcomed();
        if (state == ConnectionState.LOST) {
            if (!hasBeenLost) {
                LOG.warn("shard is unreachable: shard={} tried={}", shards.shard(), reason.text());
            }
            hasBeenLost = true;
            shards.onAttemptEnded(false);
            reconnects.onRoundFailed(reason.text());
        } else if (dialer.isWorthRetrying() && loop.nowNs() - firstDeadlineNs < 0) {
            // A cluster may be in the middle of a leader election.
            moveBackToDialing();
            dialer.startRoundAfter(initialBackoff.nextDelayMs());
        } else {
            moveTo(ConnectionState.NEW);
            fail(waiting, dialer.explain(reason));
        }
    }

    /** Closes a link whose handshake did not complete in time. */
    private void dropUnwelcomed() {
        attempts.end();
        if (reader != null) {
            FrameReader dropped = reader;
            reader = null;
            dropped.close();
        }
    }

    private void onResumeTimeout(String reason) {
        if (shards.onOverdue() || uri.option(UriOption.RESUME_FOREVER) == 1) {
            outage = (shards.map() == null ? "" : "shard=" + shards.shard() + " ") + "tried=" + reason;
            LOG.warn("resume timeout has passed, calls fail until the client has reconnected: {}", outage);
            routingTable.sessions().forEach(session -> session.events().onOverdue(outage));
            return;
        }
        fail(new ErrorCodeAndText(
                ErrorCode.CONNECT_FAILED,
                "connection could not be resumed in time: lostForMs=" + reconnects.lostForMs() + " tried=" + reason));
    }

    private void fail(ErrorCodeAndText reason) {
        LOG.warn(
                "connection failed permanently: code={} reason={}",
                reason.code().label(),
                reason.text());
        abort(reason);
        shards.onFailed(reason);
        listener.onFailed(reason.toException());
        scope.setReported();
    }

    /**
     * Ends the connection after an exception in the client's own code. It is called again if it runs out of memory
     * halfway.
     */
    void onScopeFailed() {
        if (isScopeFailureHandled) {
            return;
        }
        ErrorCodeAndText reason = ErrorCodeAndText.ofEscaped(scope.cause());
        try {
            abort(reason);
            // An earlier abort may have been cut short.
            endLinkAndCalls(failure == null ? reason : failure);
        } finally {
            if (state != ConnectionState.CLOSED && !scope.isReported()) {
                fail(reason);
                LOG.error("exception in the client's own code", scope.cause());
            }
        }
        isScopeFailureHandled = true;
    }

    /** Fails the connection without reporting it, as when the link to another shard has failed. */
    void abort(ErrorCodeAndText reason) {
        if (state.permits(ConnectionState.FAILED)) {
            failure = reason;
            moveTo(ConnectionState.FAILED);
            endLinkAndCalls(reason);
        }
    }

    private void endLinkAndCalls(ErrorCodeAndText reason) {
        try {
            reconnects.stop();
            // A graceful close would tell the broker that the application has seen none of its deliveries.
            endReader(ended -> ended.end(reason));
        } finally {
            failCalls(reason);
        }
    }

    private void failCalls(ErrorCodeAndText reason) {
        routingTable.sessions().forEach(session -> session.fail(reason));
        fail(waiting, reason);
    }

    private static void fail(CompletableFuture<Void> outcome, ErrorCodeAndText reason) {
        if (!outcome.isDone()) {
            outcome.completeExceptionally(JmsExceptionFactory.of(reason.code(), reason.text()));
        }
    }

    /**
     * Sends the disconnect, and gives the broker a moment to close the link.
     *
     * @param whenClosed runs once the last link is closed, or after a timeout
     */
    void close(Runnable whenClosed) {
        boolean isResuming = state == ConnectionState.LOST && hasBeenLost;
        moveTo(ConnectionState.CLOSED);

        reconnects.stop();
        failCalls(CLOSED);
        closer.await(reader, whenClosed);
        // Before the resume is complete, the broker does not know which deliveries the application has seen.
        endReader(isResuming ? ended -> ended.end(CLOSED) : FrameReader::disconnect);
    }

    private void endReader(Consumer<FrameReader> how) {
        attempts.end();
        site.close();
        heartbeats.stop();
        if (reader != null) {
            FrameReader ended = reader;
            reader = null;
            if (ended.isWelcomed()) {
                how.accept(ended);
            } else {
                ended.close();
            }
        }
        router.onLinkEnded();
    }
}
