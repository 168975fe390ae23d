package io.epona.broker.core.inbound;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AuthenticateDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ProofDecoder;
import io.epona.protocol.wire.QueryLeadershipDecoder;
import org.agrona.DirectBuffer;

/** Decodes the frames that open and end the connection on one socket. Event loop only. */
final class HandshakeDecoder {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    /** A frame of the handshake. */
    sealed interface HandshakeFrame {}

    /** Takes the place of a handshake. */
    record QueryLeadership() implements HandshakeFrame {}

    /** The SCRAM client-first message. */
    record Authenticate(String clientFirst) implements HandshakeFrame {}

    /** The SCRAM client-final message. */
    record Proof(String clientFinal) implements HandshakeFrame {}

    /**
     * The request to open or resume a connection.
     *
     * @param routing null for a client that does not route
     */
    record Hello(
            int protocolVersion,
            ConnectionId id,
            boolean isResuming,
            long heartbeatMs,
            Routing routing,
            String clientId,
            String name)
            implements HandshakeFrame {}

    /**
     * The deployment and shard that a routing client expects at this broker. The map id is 0 until the client has
     * learned a map.
     */
    record Routing(long mapId, int shard, long mapVersion) {}

    /** Reads the header of a frame, to which the other methods then refer. */
    void wrap(DirectBuffer buffer, int offset, boolean isInHandshake) {
        header.wrap(buffer, offset);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            ErrorCode code = isInHandshake ? ErrorCode.NOT_EPONA : ErrorCode.MALFORMED_FRAME;
            throw new ProtocolViolationException(code, "unknown schema: schema=" + header.schemaId());
        }
    }

    int templateId() {
        return header.templateId();
    }

    boolean isDisconnect() {
        return header.templateId() == DisconnectDecoder.TEMPLATE_ID;
    }

    int disconnectCode(DirectBuffer buffer, int offset) {
        return new DisconnectDecoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .code();
    }

    /** @throws ProtocolViolationException if the frame is not part of the handshake */
    HandshakeFrame decode(DirectBuffer buffer, int offset) {
        return switch (header.templateId()) {
            case HelloDecoder.TEMPLATE_ID -> decode(new HelloDecoder().wrapAndApplyHeader(buffer, offset, header));
            case AuthenticateDecoder.TEMPLATE_ID ->
                decode(new AuthenticateDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ProofDecoder.TEMPLATE_ID ->
                new Proof(new ProofDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .clientFinal());
            case QueryLeadershipDecoder.TEMPLATE_ID -> new QueryLeadership();
            default ->
                throw new ProtocolViolationException(
                        ErrorCode.PROTOCOL_VIOLATION, "Hello must come first: template=" + header.templateId());
        };
    }

    private static Hello decode(HelloDecoder frame) {
        checkProtocol(frame.magic(), frame.protocolVersion());
        ConnectionId id = new ConnectionId(frame.connectionIdHigh(), frame.connectionIdLow());
        Routing routing =
                frame.routes() == 1 ? new Routing(frame.shardMapId(), frame.shard(), frame.shardMapVersion()) : null;
        return new Hello(
                frame.protocolVersion(),
                id,
                frame.resumed() != 0,
                frame.heartbeatMs(),
                routing,
                frame.clientId(),
                frame.product());
    }

    private static Authenticate decode(AuthenticateDecoder frame) {
        checkProtocol(frame.magic(), frame.protocolVersion());
        return new Authenticate(frame.clientFirst());
    }

    /** Validates the magic number and protocol version of a client's first frame. */
    private static void checkProtocol(long magic, int version) {
        if (magic != Integer.toUnsignedLong(Protocol.MAGIC)) {
            throw new ProtocolViolationException(ErrorCode.NOT_EPONA, "wrong magic: magic=" + Long.toHexString(magic));
        }
        if (version < Protocol.MIN_VERSION) {
            throw new ProtocolViolationException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "client is too old for this broker, upgrade the client library: protocolVersion=" + version
                            + " supported=" + Protocol.MIN_VERSION + "-" + Protocol.VERSION);
        }
    }
}
