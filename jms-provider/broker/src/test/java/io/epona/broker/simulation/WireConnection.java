package io.epona.broker.simulation;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.scram.ScramClient;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.wire.AuthenticateEncoder;
import io.epona.protocol.wire.AuthenticatedDecoder;
import io.epona.protocol.wire.ChallengeDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.HelloEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ProofEncoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SubscriptionScopeEncoder;
import io.epona.protocol.wire.WelcomeDecoder;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.production.Login;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A client's connection over its successive sockets: the handshake, requests and their responses. */
final class WireConnection {
    static final MessageHeaderEncoder HEADER = new MessageHeaderEncoder();

    private static final int HEARTBEAT_MS = 30_000;

    private final SimulatedNode broker;
    private final WireCoverage coverage;
    private final long id;
    private final Login login;
    private final String clientId;
    private final Compression compression;
    private final boolean isGateway;
    private final Predicate<Frame> listener;
    private final NioBuffer buffer = NioBuffer.growable(1024);
    private final Queue<Frame> handshake = new ArrayDeque<>();
    /** Every response starts with the id of its request. */
    private final Map<Long, Frame> responses = new HashMap<>();

    private SimulatedPeer socket;
    private long lastRequest;
    private long brokerIncarnation;
    private String subscriptionScope;
    private String disconnection;

    private boolean isCompressionAccepted;

    /** A client's support for compression. */
    enum Compression {
        RECEIVES,
        SENDS_AND_RECEIVES
    }

    /** A frame from the broker. */
    record Frame(NioBuffer buffer, MessageHeaderDecoder header, int template) {
        /** The reason for a rejection, or null if this frame is not one. */
        String error() {
            if (template != ResponseDecoder.TEMPLATE_ID) {
                return null;
            }
            ResponseDecoder response = new ResponseDecoder().wrapAndApplyHeader(buffer, 0, header);
            return response.code() == 0 ? null : response.code() + " " + response.text();
        }

        BrokerResponse brokerResponse() {
            return new BrokerResponse(0, error());
        }

        Frame accepted() {
            if (error() != null) {
                throw new AssertionError("request is rejected: " + error());
            }
            return this;
        }
    }

    /** Encodes a request into {@link #buffer}, and returns its length. */
    interface Request {
        int encode(long request);
    }

    /** @param listener sees each frame first, and returns whether it has handled it */
    WireConnection(
            SimulatedNode broker,
            WireCoverage coverage,
            long id,
            Login login,
            String clientId,
            Compression compression,
            boolean isGateway,
            Predicate<Frame> listener) {
        this.broker = broker;
        this.coverage = coverage;
        this.id = id;
        this.login = login;
        this.clientId = clientId;
        this.compression = compression;
        this.isGateway = isGateway;
        this.subscriptionScope = clientId;
        this.listener = listener;
    }

    /** Opens a socket; returns whether the broker has restarted since the last one. */
    boolean connect() {
        boolean isResumed = socket != null;
        socket = broker.connect(this::onFrame, isGateway, login);
        disconnection = null;
        responses.clear();
        handshake.clear();
        if (broker.hasPasswordLogins()) {
            authenticate();
        }
        write(new HelloEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .magic(Protocol.MAGIC)
                .protocolVersion(Protocol.VERSION)
                .resumed(flag(isResumed))
                .connectionIdHigh(id)
                .connectionIdLow(id)
                .heartbeatMs(HEARTBEAT_MS)
                .routes((short) 0)
                .clientId(clientId)
                .product("simulation")
                .limit());
        Frame welcome = nextOfHandshake();
        long formerIncarnation = brokerIncarnation;
        WelcomeDecoder fields = new WelcomeDecoder().wrapAndApplyHeader(welcome.buffer(), 0, welcome.header());
        brokerIncarnation = fields.brokerIncarnation();
        isCompressionAccepted = fields.acceptsCompression() == 1;
        return brokerIncarnation != formerIncarnation;
    }

    /**
     * Makes the subscription names of later frames those of a client id. Only a gateway may choose another than its
     * own.
     */
    void setSubscriptionScope(String scope) {
        if (!scope.equals(subscriptionScope)) {
            subscriptionScope = scope;
            write(new SubscriptionScopeEncoder()
                    .wrapAndApplyHeader(buffer, 0, HEADER)
                    .clientId(scope)
                    .limit());
        }
    }

    /** The form in which this client sends a plain message. */
    byte[] toSend(byte[] message) {
        return compression == Compression.SENDS_AND_RECEIVES && isCompressionAccepted
                ? Objects.requireNonNullElse(MessageCompression.compress(message, 0, message.length), message)
                : message;
    }

    /** Counts a received message if it is compressed. */
    void checkReceived(byte[] message) {
        if (MessageCompression.isCompressed(WireMessages.wrap(message), 0, message.length)) {
            coverage.compressedCount++;
        }
    }

    private void authenticate() {
        ScramClient scram = new ScramClient(login.user());
        write(new AuthenticateEncoder()
                .wrapAndApplyHeader(buffer, 0, HEADER)
                .magic(Protocol.MAGIC)
                .protocolVersion(Protocol.VERSION)
                .clientFirst(scram.first())
                .limit());
        Frame challenge = nextOfHandshake();
        try {
            String proof = scram.proof(
                    new ChallengeDecoder()
                            .wrapAndApplyHeader(challenge.buffer(), 0, challenge.header())
                            .serverFirst(),
                    SimulatedSettings::keys);
            write(new ProofEncoder()
                    .wrapAndApplyHeader(buffer, 0, HEADER)
                    .clientFinal(proof)
                    .limit());
        } catch (ScramException e) {
            throw new AssertionError("challenge is malformed", e);
        }
        nextOfHandshake();
    }

    private Frame nextOfHandshake() {
        await(() -> !handshake.isEmpty(), "handshake");
        return handshake.remove();
    }

    private void onFrame(SimulatedPeer from, byte[] bytes) {
        NioBuffer content = WireMessages.wrap(bytes);
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(content, 0);
        Frame frame = new Frame(content, header, header.templateId());
        coverage.templates.add(frame.template());
        if (from != socket || listener.test(frame)) {
            return;
        }
        switch (frame.template()) {
            case WelcomeDecoder.TEMPLATE_ID, ChallengeDecoder.TEMPLATE_ID, AuthenticatedDecoder.TEMPLATE_ID ->
                handshake.add(frame);
            case DisconnectDecoder.TEMPLATE_ID -> {
                DisconnectDecoder disconnect = new DisconnectDecoder().wrapAndApplyHeader(content, 0, header);
                disconnection = disconnect.code() + " " + disconnect.reason();
            }
            case HeartbeatDecoder.TEMPLATE_ID -> {
                // A heartbeat needs no handling.
            }
            default -> responses.put(Integer.toUnsignedLong(content.getInt(Protocol.HEADER_LENGTH)), frame);
        }
    }

    NioBuffer buffer() {
        return buffer;
    }

    /** Sends what is in {@link #buffer}. */
    void write(int length) {
        byte[] frame = socket.write(WireMessages.bytes(buffer, length));
        coverage.templates.add(
                new MessageHeaderDecoder().wrap(WireMessages.wrap(frame), 0).templateId());
    }

    /** Sends a request without waiting and returns its id. */
    long post(Request request) {
        write(request.encode(++lastRequest));
        return lastRequest;
    }

    Frame response(long request) {
        await(() -> responses.containsKey(request), "request");
        return responses.remove(request);
    }

    Frame ask(Request request) {
        return response(post(request));
    }

    void await(BooleanSupplier condition, String what) {
        broker.await(() -> disconnection != null || condition.getAsBoolean(), what);
        if (disconnection != null) {
            throw new AssertionError("client is disconnected: " + disconnection);
        }
    }

    /** Why the broker closed the current socket; null if it has not. */
    String disconnection() {
        return disconnection;
    }

    /** Whether consecutive sends share frames. */
    boolean isBatching() {
        return socket.mayBatch();
    }

    void breakOff() {
        socket.breakOff();
    }

    /** The name shown in reports. */
    String name() {
        return "%016x%016x".formatted(id, id);
    }

    WireCoverage coverage() {
        return coverage;
    }

    static short flag(boolean isSet) {
        return (short) (isSet ? 1 : 0);
    }
}
