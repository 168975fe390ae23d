package io.epona.broker.core.inbound;

import io.epona.broker.destination.SendDestinationRegistry;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.RequestFailureGuard;
import io.epona.broker.session.ShardAccess;
import io.epona.broker.session.SlowConsumerEvent;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.reserve.ReservePause;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.broker.users.User;
import io.epona.buffer.BufferBoundsException;
import io.epona.journal.timing.FlightRecorderDetector;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ConnectionEnding;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardPromotion;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.protocol.transport.FrameCacheWarmer;
import io.epona.protocol.transport.FrameStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;

/**
 * Handles one client socket from accept to close: the handshake, heartbeats and protocol violations. Event loop only.
 */
public final class ClientSocketHandler {
    private static final AsyncLogger LOGGER = AsyncLogger.of(ClientSocketHandler.class);
    private static final int MIN_HEARTBEAT_MS = 100;
    private static final int SILENT_HEARTBEATS = 3;

    private static final Set<ErrorCode> LOGIN_REFUSALS =
            Set.of(ErrorCode.AUTHENTICATION_FAILED, ErrorCode.AUTHENTICATION_REQUIRED);

    private enum State {
        HALF_OPEN,
        REJECTED,
        OPEN,
        CLOSED;

        boolean permits(State next) {
            return switch (this) {
                case HALF_OPEN -> next == OPEN || next == REJECTED || next == CLOSED;
                case REJECTED, OPEN -> next == CLOSED;
                case CLOSED -> false;
            };
        }
    }

    private final ConnectionAcceptor acceptor;
    private final CoreSettings settings;
    private final AccessControl access;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final BrokerFrameEncoder frames;
    private final JournalEffectWriter effects;
    private final SendDestinationRegistry sendDestinations;
    private final DeliveryStatistics statistics;
    private final ClientSocket socket;
    private final HandshakeDecoder decoder = new HandshakeDecoder();

    private final HandshakeAuthenticator authenticator;
    private final ReservePause pause;

    private State state = State.HALF_OPEN;
    private BrokerConnection connection;
    private BrokerEventLoop.Timer timer;
    private int heartbeatMs;
    private int silentHeartbeats;
    private long lastReadNs;
    private long lastSentNs;

    ClientSocketHandler(
            ConnectionAcceptor acceptor,
            ClientSocket socket,
            CoreSettings settings,
            AccessControl access,
            BrokerEventLoop loop,
            EpochClock clock,
            BrokerFrameEncoder frames,
            JournalEffectWriter effects,
            SendDestinationRegistry sendDestinations,
            DeliveryStatistics statistics) {
        this.acceptor = acceptor;
        this.socket = socket;
        this.settings = settings;
        this.access = access;
        this.loop = loop;
        this.clock = clock;
        this.frames = frames;
        this.effects = effects;
        this.sendDestinations = sendDestinations;
        this.statistics = statistics;
        this.pause = effects.newPause(() -> socket.setPaused(false));
        this.authenticator = new HandshakeAuthenticator(
                access, frames, socket, acceptor.connections(), this::runIfHalfOpen, this::onRejected);
        // A gateway has its own timeout, which also covers the handshake of its protocol.
        this.timer = socket.isGateway()
                ? () -> {}
                : loop.schedule(
                        Protocol.HANDSHAKE_TIMEOUT_MS,
                        () -> fail(
                                ErrorCode.HANDSHAKE_TIMEOUT,
                                "no complete Hello: waitedMs=" + Protocol.HANDSHAKE_TIMEOUT_MS));
    }

    private void transitionTo(State next) {
        if (!state.permits(next)) {
            throw new IllegalStateException("peer state: from=" + state + " to=" + next);
        }
        state = next;
    }

    /** Returns the warmer of the CPU cache for upcoming frames; null for none. */
    public FrameCacheWarmer cacheWarmer() {
        return state == State.OPEN ? acceptor.warmer() : null;
    }

    /**
     * Processes a frame. An invalid frame closes only this client's socket. Any exception that escapes must stop the
     * broker; see {@link RequestFailureGuard}.
     */
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        if (state == State.CLOSED || state == State.REJECTED || isSuperseded()) {
            return;
        }
        try {
            decoder.wrap(buffer, offset, state == State.HALF_OPEN);
            pause.beginTurn();
            handle(buffer, offset, length);
            if (state == State.OPEN && pause.endTurn()) {
                socket.setPaused(true);
            }
        } catch (ProtocolViolationException e) {
            checkGroups(e);
            fail(e.code(), e.getMessage());
        } catch (BufferBoundsException e) {
            if (!e.isOf(buffer)) {
                // A bug and not a truncated frame: the request may be half applied.
                throw e;
            }
            checkGroups(e);
            fail(ErrorCode.MALFORMED_FRAME, "body ends early: template=" + decoder.templateId() + " length=" + length);
        }
    }

    /** Returns the receiver for a frame of this length, or null if it is to arrive whole, in {@link #onFrame}. */
    public FrameStream stream(int frameLength) {
        return connection != null && acceptor.largeSends().isStreamed(frameLength) ? new SendStream(frameLength) : null;
    }

    /** Applies the rules of {@link #onFrame} to each fragment of a {@link LargeSend}. */
    private final class SendStream implements FrameStream {
        private final LargeSend send;

        SendStream(int frameLength) {
            send = new LargeSend(acceptor.largeSends(), connection, frameLength);
        }

        @Override
        public void write(DirectBuffer buffer, int offset, int length) {
            if (state != State.OPEN || isSuperseded()) {
                return;
            }
            try {
                send.write(buffer, offset, length);
            } catch (ProtocolViolationException e) {
                checkGroups(e);
                fail(e.code(), e.getMessage());
            }
        }

        @Override
        public boolean isBusy() {
            return send.isBusy();
        }

        @Override
        public void close() {
            send.close();
        }
    }

    /**
     * Whether the connection has been closed or has moved to another socket, so that frames from this one are stale.
     */
    private boolean isSuperseded() {
        return state == State.OPEN && connection.clientSocket() != socket;
    }

    /** Stops the broker if a group of records is half written, because the next record would appear to complete it. */
    private void checkGroups(RuntimeException cause) {
        if (effects.isGroupOpen()) {
            throw new IllegalStateException("group of effects is incomplete", cause);
        }
    }

    private void handle(DirectBuffer buffer, int offset, int length) {
        if (state == State.HALF_OPEN) {
            handleHalfOpen(decoder.decode(buffer, offset));
        } else if (decoder.isDisconnect()) {
            disconnect(decoder.disconnectCode(buffer, offset));
        } else if (acceptor.largeSends().isStreamed(buffer, offset, length)) {
            FrameStream stream = new SendStream(length);
            stream.write(buffer, offset, length);
            stream.close();
        } else {
            acceptor.requests().handle(connection, buffer, offset, length);
        }
    }

    private void disconnect(int code) {
        if (code == ErrorCode.DAMAGED_IN_TRANSIT.number()) {
            statistics.onDamagedInTransit();
            fail(ErrorCode.DAMAGED_IN_TRANSIT, "client received a damaged message");
            return;
        }
        ConnectionEnding ending = ConnectionEnding.ofNumber(code);
        if (ending == ConnectionEnding.CLOSED) {
            frames.disconnect(socket, null, "");
        }
        end(ending);
        socket.close();
    }

    private void handleHalfOpen(HandshakeDecoder.HandshakeFrame frame) {
        switch (frame) {
            case HandshakeDecoder.Hello hello -> onHello(hello);
            case HandshakeDecoder.Authenticate(String clientFirst) -> authenticator.onAuthenticate(clientFirst);
            case HandshakeDecoder.Proof(String clientFinal) -> authenticator.onProof(clientFinal);
            case HandshakeDecoder.QueryLeadership() -> {
                frames.leadership(socket, acceptor.leadership());
                socket.close();
                onClosed();
            }
        }
    }

    /** Any thread. */
    private void runIfHalfOpen(Runnable task) {
        loop.schedule(0, () -> {
            if (state == State.HALF_OPEN) {
                task.run();
            }
        });
    }

    private void onRejected(HandshakeAuthenticator.Rejection rejection) {
        // Audit now: the client may disconnect before the delayed rejection.
        auditRejectedLogin(rejection.detail());
        transitionTo(State.REJECTED);
        timer.cancel();
        timer = loop.schedule(rejection.delayMs(), () -> fail(rejection.code(), rejection.reason()));
    }

    private void onHello(HandshakeDecoder.Hello hello) {
        User user = authenticator.user(hello.id());
        int version = Math.min(Protocol.VERSION, hello.protocolVersion());
        announcePromotion();
        ShardMembership shards = sendDestinations.shards();
        HandshakeDecoder.Routing routing = hello.routing();
        if (routing != null && routing.mapId() != 0) {
            if (hello.name().equals(SupervisedShard.CONNECTION_NAME)
                    && access.users().administersBroker(user)) {
                shards.onClaimed();
            }
            ShardAccess.requireShard(shards, routing.mapId(), routing.shard(), routing.mapVersion());
        }

        int wantedMs = (int) Math.min(settings.maxHeartbeatMs(), hello.heartbeatMs());

        try {
            ConnectionRegistry.AdmittedConnection admission = acceptor.connections()
                    .admit(socket, user, hello.id(), hello.clientId(), hello.name(), hello.isResuming());
            transitionTo(State.OPEN);
            acceptor.onHandshakeEnded(this);
            if (access.users().isConfigured()) {
                auditLogin(admission, user);
            }
            timer.cancel();
            connection = admission.connection();
            connection.setProtocolVersion(version);
            connection.authorizer().shards().setRouting(routing != null);
            heartbeatMs = Math.max(MIN_HEARTBEAT_MS, wantedMs);
            lastSentNs = loop.nanoTime();
            scheduleHeartbeat();
            socket.onHandshakeComplete(Protocol.maxFrameLength(settings.limits().messageSize()));
            socket.enableFragments(connection.consumers()::sessionOf);
            welcome(version, admission.isResumed() && connection.hasBeenUp(), routing != null);
        } catch (RequestRejectedException e) {
            throw new ProtocolViolationException(e.code(), e.getMessage());
        }
    }

    /** Precedes the check of the client's map, which rejects one that only the old site had. */
    private void announcePromotion() {
        ShardPromotion promotion = acceptor.connections().site().cutState().promotion();
        if (promotion.exists() && !socket.isGateway()) {
            frames.shardsPromoted(socket, promotion);
        }
    }

    private void auditLogin(ConnectionRegistry.AdmittedConnection admission, User user) {
        List<Object> details =
                new ArrayList<>(List.of("client", admission.connection().name(), "resumed", admission.isResumed()));
        if (user != null && user.isFromDirectory()) {
            // No file records these roles.
            details.addAll(List.of("directory", user.source().label(), "roles", String.join(",", user.roles())));
        }
        admission.connection().authorizer().audit("logged in", details.toArray());
    }

    private void welcome(int version, boolean isResumed, boolean isRouting) {
        ShardMembership shards = sendDestinations.shards();
        boolean hasMap = isRouting && shards.durableMap() != null;
        boolean checksSends = connection.authorizer().isRestricted()
                || access.users().verifiesSenders()
                || access.users().hasQuotas()
                || sendDestinations.mayReject()
                || !settings.destinations().isAutoCreated()
                || shards.isMissing()
                || shards.isRestored()
                || !isRouting && shards.map() != null;
        frames.welcome(
                socket,
                new BrokerFrameEncoder.WelcomeFields(
                        version,
                        isResumed,
                        acceptor.incarnation(),
                        heartbeatMs,
                        settings.resumeGraceMs(),
                        checksSends,
                        true,
                        hasMap,
                        settings.limits().messageSize(),
                        access.users().verifiesSenders(),
                        acceptor.connections().site().state(),
                        connection.permits().grant(),
                        settings.xa().producerRetentionMs(),
                        connection.quotas().isCounted(),
                        acceptor.leadership()));
        if (hasMap) {
            frames.shardMapChanged(socket, shards.shard(), shards.durableMap());
        }
    }

    private void scheduleHeartbeat() {
        timer = loop.schedule(heartbeatMs, this::heartbeat);
    }

    private void heartbeat() {
        if (state != State.OPEN) {
            return;
        }
        if (socket.lastReadNs() != lastReadNs || socket.isPaused()) {
            lastReadNs = socket.lastReadNs();
            silentHeartbeats = 0;
        }
        if (++silentHeartbeats > SILENT_HEARTBEATS) {
            fail(ErrorCode.PEER_SILENT, "nothing received: silentMs=" + SILENT_HEARTBEATS * heartbeatMs);
        } else {
            // Of the three intervals that the client waits, this leaves half for a pause of the event loop. A
            // cluster skips none, since its clients look for another leader after little more than one interval.
            if (acceptor.isClustered()
                    || TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - lastSentNs) >= heartbeatMs / 2) {
                frames.heartbeat(socket);
            }
            scheduleHeartbeat();
            if (FlightRecorderDetector.isOn()) {
                SlowConsumerEvent.emitFor(connection, clock.time());
            }
        }
    }

    /** Notes that a frame was sent, which may make the next heartbeat unnecessary. */
    public void onSent() {
        lastSentNs = loop.nanoTime();
    }

    private void auditRejectedLogin(String reason) {
        SecurityAuditLog.log("login refused", authenticator.claimedUser(), socket.remoteAddress(), "reason", reason);
    }

    /** Sends the error to the client and closes its socket. */
    public void fail(ErrorCode code, String reason) {
        if (state != State.CLOSED) {
            if (state == State.HALF_OPEN && LOGIN_REFUSALS.contains(code)) {
                auditRejectedLogin(reason);
            }
            if (state != State.HALF_OPEN || acceptor.shouldLogRejection(code)) {
                LOGGER.warn(
                        "connection rejected or closed: peer={} code={} reason={}",
                        socket.remoteAddress(),
                        code.label(),
                        reason);
            }
            frames.disconnect(socket, code, reason);
            socket.close();
            onClosed();
        }
    }

    /** Resumes deliveries when the socket is writable again. */
    public void onWritable() {
        if (state == State.OPEN && connection.clientSocket() == socket) {
            connection.consumers().onWritable();
        }
    }

    /** Detaches the connection when the socket has closed. */
    public void onClosed() {
        if (state != State.CLOSED) {
            end(ConnectionEnding.RESUMABLE);
        }
    }

    private void end(ConnectionEnding ending) {
        boolean wasOpen = state == State.OPEN;
        transitionTo(State.CLOSED);
        timer.cancel();
        pause.cancel();
        acceptor.onHandshakeEnded(this);
        if (wasOpen) {
            acceptor.connections().onSocketEnded(connection, socket, ending);
        }
    }
}
