package io.epona.broker.inbound;

import io.epona.broker.access.Access;
import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.Destinations;
import io.epona.broker.session.Connection;
import io.epona.broker.session.Connections;
import io.epona.broker.session.Containment;
import io.epona.broker.session.OutgoingFrames;
import io.epona.broker.session.Service;
import io.epona.broker.session.SlowConsumerEvent;
import io.epona.broker.store.ConnectionId;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.users.Audit;
import io.epona.broker.users.User;
import io.epona.buffer.BufferBoundsException;
import io.epona.journal.timing.FlightRecording;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.Outlook;
import io.epona.protocol.wire.AuthenticateDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ProofDecoder;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one client socket from accept to close: the handshake, heartbeats and protocol violations. Event loop only.
 */
public final class PeerHandler {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerHandler.class);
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

    private final Gate gate;
    private final Service service;
    private final CoreSettings settings;
    private final Access access;
    private final BrokerLoop loop;
    private final OutgoingFrames frames;
    private final EffectWriter effects;
    private final Destinations destinations;
    private final Deliveries deliveries;
    private final Peer peer;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    private final Introduction introduction;

    private State state = State.HALF_OPEN;
    private Connection connection;
    private BrokerLoop.Timer timer;
    private int heartbeatMs;
    private int silentHeartbeats;
    private long lastReadNs;
    private boolean hasSent;

    PeerHandler(Gate gate, Peer peer) {
        this.gate = gate;
        this.service = gate.service();
        this.settings = service.settings();
        this.access = service.access();
        this.loop = service.loop();
        this.frames = service.frames();
        this.effects = service.state().effects();
        this.destinations = service.state().destinations();
        this.deliveries = service.deliveries();
        this.peer = peer;
        this.introduction = new Introduction(access, frames, peer);
        this.timer = loop.schedule(
                        Protocol.HANDSHAKE_TIMEOUT_MS,
                        () -> fail(
                                ErrorCode.HANDSHAKE_TIMEOUT,
                                "no complete Hello: waitedMs=" + Protocol.HANDSHAKE_TIMEOUT_MS));
    }

    private void become(State next) {
        if (!state.permits(next)) {
            throw new IllegalStateException("peer state: from=" + state + " to=" + next);
        }
        state = next;
    }

    /** Returns the CPU cache prefetcher for upcoming frames; null for none. */
    public Outlook outlook() {
        return state == State.OPEN ? gate.outlook() : null;
    }

    /**
     * Processes a frame. An invalid frame closes only this client's socket. Any exception that escapes must stop the
     * broker; see {@link Containment}.
     */
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        if (state == State.CLOSED || state == State.REJECTED) {
            return;
        }
        try {
            header.wrap(buffer, offset);
            if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
                ErrorCode code = state == State.HALF_OPEN ? ErrorCode.NOT_EPONA : ErrorCode.MALFORMED_FRAME;
                throw new ViolationException(code, "unknown schema: schema=" + header.schemaId());
            }
            handle(buffer, offset, length);
        } catch (ViolationException e) {
            checkGroups(e);
            fail(e.code(), e.getMessage());
        } catch (BufferBoundsException e) {
            if (!e.isOf(buffer)) {
                // A bug and not a truncated frame: the request may be half applied.
                throw e;
            }
            checkGroups(e);
            fail(ErrorCode.MALFORMED_FRAME, "body ends early: template=" + header.templateId() + " length=" + length);
        }
    }

    /** Stops the broker if a group of records is half written, because the next record would appear to complete it. */
    private void checkGroups(RuntimeException cause) {
        if (effects.isGroupOpen()) {
            throw new IllegalStateException("group of effects is incomplete", cause);
        }
    }

    private void handle(DirectBuffer buffer, int offset, int length) {
        if (state == State.HALF_OPEN) {
            handleHalfOpen(buffer, offset);
        } else if (header.templateId() == DisconnectDecoder.TEMPLATE_ID) {
            disconnect(new DisconnectDecoder().wrapAndApplyHeader(buffer, offset, header));
        } else {
            gate.requests().handle(connection, buffer, offset, length);
        }
    }

    private void disconnect(DisconnectDecoder frame) {
        if (frame.code() == ErrorCode.DAMAGED_IN_TRANSIT.number()) {
            // The client resumes and gets the message again, so the connection is only detached.
            deliveries.traffic().onDamagedInTransit();
            throw new ViolationException(ErrorCode.DAMAGED_IN_TRANSIT, "client received a damaged message");
        }
        become(State.CLOSED);
        timer.cancel();
        frames.disconnect(peer, null, "");
        gate.connections().end(connection, true);
        peer.close();
    }

    private void handleHalfOpen(DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case HelloDecoder.TEMPLATE_ID -> introduce(new HelloDecoder().wrapAndApplyHeader(buffer, offset, header));
            case AuthenticateDecoder.TEMPLATE_ID ->
                introduction.onAuthenticate(new AuthenticateDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ProofDecoder.TEMPLATE_ID ->
                judge(introduction.onProof(new ProofDecoder().wrapAndApplyHeader(buffer, offset, header)));
            default ->
                throw new ViolationException(
                        ErrorCode.PROTOCOL_VIOLATION, "Hello must come first: template=" + header.templateId());
        }
    }

    private void judge(Introduction.Verdict verdict) {
        if (verdict instanceof Introduction.Verdict.Rejected rejected) {
            // Audit now: the client may disconnect before the delayed rejection.
            noteRefusal(rejected.reason());
            become(State.REJECTED);
            timer.cancel();
            timer = loop.schedule(rejected.delayMs(), () -> fail(ErrorCode.AUTHENTICATION_FAILED, rejected.reason()));
        }
    }

    private void introduce(HelloDecoder hello) {
        Introduction.checkSpeech(hello.magic(), hello.protocolVersion());
        User user = introduction.user();
        ConnectionId id = new ConnectionId(hello.connectionIdHigh(), hello.connectionIdLow());
        boolean isResuming = hello.resumed() != 0;
        int version = Math.min(Protocol.VERSION, hello.protocolVersion());
        int wantedMs = (int) Math.min(settings.maxHeartbeatMs(), hello.heartbeatMs());
        String clientId = hello.clientId();
        String name = hello.product();
        try {
            Connections.Admission admission = gate.connections().admit(peer, user, id, clientId, name, isResuming);
            become(State.OPEN);
            gate.onIntroduced(this);
            if (access.users().isConfigured()) {
                admission
                        .connection()
                        .permissions()
                        .note("logged in", "client", admission.connection().name(), "resumed", admission.isResumed());
            }
            timer.cancel();
            connection = admission.connection();
            heartbeatMs = Math.max(MIN_HEARTBEAT_MS, wantedMs);
            timer = loop.schedule(heartbeatMs, this::heartbeat);
            peer.admit();
            frames.welcome(
                            peer,
                            new OutgoingFrames.WelcomeFields(
                                    version,
                                    admission.isResumed(),
                                    gate.runId(),
                                    heartbeatMs,
                                    settings.resumeGraceMs(),
                                    access.hasRights()
                                            || destinations.targets()
                                                    .mayRefuse()));
        } catch (RefusedException e) {
            throw new ViolationException(e.code(), e.getMessage());
        }
    }

    private void heartbeat() {
        if (state != State.OPEN) {
            return;
        }
        if (peer.lastReadNs() != lastReadNs) {
            lastReadNs = peer.lastReadNs();
            silentHeartbeats = 0;
        }
        if (++silentHeartbeats > SILENT_HEARTBEATS) {
            fail(ErrorCode.PEER_SILENT, "nothing received: silentMs=" + SILENT_HEARTBEATS * heartbeatMs);
        } else {
            if (!hasSent) {
                frames.heartbeat(peer);
            }
            hasSent = false;
            timer = loop.schedule(heartbeatMs, this::heartbeat);
            if (FlightRecording.isOn()) {
                SlowConsumerEvent.tell(connection, service.nowMs());
            }
        }
    }

    /** Notes that a frame was sent, which makes the next heartbeat unnecessary. */
    public void onSent() {
        hasSent = true;
    }

    private void noteRefusal(String reason) {
        Audit.note("login refused", introduction.claimedUser(), peer.remoteAddress(), "reason", reason);
    }

    /** Sends the error to the client and closes its socket. */
    public void fail(ErrorCode code, String reason) {
        if (state != State.CLOSED) {
            if (state == State.HALF_OPEN && LOGIN_REFUSALS.contains(code)) {
                noteRefusal(reason);
            }
            LOGGER.warn(
                    "connection rejected or closed: peer={} code={} reason={}",
                    peer.remoteAddress(),
                    code.label(),
                    reason);
            frames.disconnect(peer, code, reason);
            peer.close();
            onClosed();
        }
    }

    /** Resumes deliveries when the socket is writable again. */
    public void onWritable() {
        if (state == State.OPEN && connection.peer() == peer) {
            connection.consumers().onWritable();
        }
    }

    /** Detaches the connection when the socket has closed. */
    public void onClosed() {
        if (state != State.CLOSED) {
            boolean wasOpen = state == State.OPEN;
            become(State.CLOSED);
            timer.cancel();
            gate.onIntroduced(this);
            if (wasOpen) {
                gate.connections().detach(connection, peer);
            }
        }
    }
}
