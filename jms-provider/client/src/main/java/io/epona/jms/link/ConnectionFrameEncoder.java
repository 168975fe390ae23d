package io.epona.jms.link;

import io.epona.jms.session.OutgoingFrame;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import io.epona.protocol.wire.AuthenticateEncoder;
import io.epona.protocol.wire.DisconnectEncoder;
import io.epona.protocol.wire.HeartbeatEncoder;
import io.epona.protocol.wire.HelloEncoder;
import io.epona.protocol.wire.IsolationGrantedEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ProofEncoder;
import io.epona.protocol.wire.QueryLeadershipEncoder;
import io.epona.protocol.wire.ResumeCompleteEncoder;
import io.epona.protocol.wire.ShardMapAppliedEncoder;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;

/** Encodes the connection-level frames: authentication, handshake, heartbeat and disconnect. */
final class ConnectionFrameEncoder {
    /** Upper bound on the fixed part of a frame, including the length prefixes of its strings. */
    private static final int FIXED_LENGTH = 128;

    private static final int MAX_REASON_LENGTH = 1024;

    private ConnectionFrameEncoder() {}

    /** Writes a frame directly to a link. Event loop only. */
    static void write(OutgoingFrame frame, FrameLink link) {
        OutgoingFrameBuffer frames = OutgoingFrameBuffer.onHeap();
        MutableDirectBuffer buffer = frames.begin(frame.maxLength());
        frames.end(frame.encoding().encode(buffer, frames.offset(), new MessageHeaderEncoder()));
        frames.writeTo(link);
    }

    static OutgoingFrame queryLeadership() {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            new QueryLeadershipEncoder().wrapAndApplyHeader(buffer, offset, header);
            return Protocol.HEADER_LENGTH;
        });
    }

    static OutgoingFrame authenticate(String clientFirst) {
        byte[] text = clientFirst.getBytes(StandardCharsets.UTF_8);
        return new OutgoingFrame(FIXED_LENGTH + text.length, (buffer, offset, header) -> {
            AuthenticateEncoder authenticate = new AuthenticateEncoder().wrapAndApplyHeader(buffer, offset, header);
            authenticate.magic(Protocol.MAGIC).protocolVersion(Protocol.VERSION).putClientFirst(text, 0, text.length);
            return Protocol.HEADER_LENGTH + authenticate.encodedLength();
        });
    }

    static OutgoingFrame isolationGranted() {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            new IsolationGrantedEncoder().wrapAndApplyHeader(buffer, offset, header);
            return Protocol.HEADER_LENGTH;
        });
    }

    static OutgoingFrame proof(String clientFinal) {
        byte[] text = clientFinal.getBytes(StandardCharsets.UTF_8);
        return new OutgoingFrame(FIXED_LENGTH + text.length, (buffer, offset, header) -> {
            ProofEncoder proof = new ProofEncoder().wrapAndApplyHeader(buffer, offset, header);
            proof.putClientFinal(text, 0, text.length);
            return Protocol.HEADER_LENGTH + proof.encodedLength();
        });
    }

    static OutgoingFrame hello(ConnectionIdentity identity, boolean isResumed, int heartbeatMs, ShardListener shards) {
        ShardMap map = shards.map();
        return new OutgoingFrame(FIXED_LENGTH + 2 * Protocol.MAX_NAME_LENGTH, (buffer, offset, header) -> {
            HelloEncoder hello = new HelloEncoder().wrapAndApplyHeader(buffer, offset, header);
            hello.magic(Protocol.MAGIC)
                    .protocolVersion(Protocol.VERSION)
                    .resumed((short) (isResumed ? 1 : 0))
                    .connectionIdHigh(identity.connectionId().getMostSignificantBits())
                    .connectionIdLow(identity.connectionId().getLeastSignificantBits())
                    .heartbeatMs(heartbeatMs)
                    .routes((short) (shards == ShardListener.NONE ? 0 : 1))
                    .shard((short) shards.shard())
                    .shardMapId(map == null ? 0 : map.id())
                    .shardMapVersion(map == null ? 0 : map.version())
                    .clientId(identity.clientId())
                    .product(identity.name());
            return Protocol.HEADER_LENGTH + hello.encodedLength();
        });
    }

    static OutgoingFrame disconnect(ErrorCode code, String fullReason) {
        String reason = Utf8.truncate(fullReason, MAX_REASON_LENGTH);
        return new OutgoingFrame(FIXED_LENGTH + MAX_REASON_LENGTH, (buffer, offset, header) -> {
            DisconnectEncoder disconnect = new DisconnectEncoder().wrapAndApplyHeader(buffer, offset, header);
            disconnect.code(code == null ? 0 : code.number()).reason(reason);
            return Protocol.HEADER_LENGTH + disconnect.encodedLength();
        });
    }

    static OutgoingFrame heartbeat() {
        return new OutgoingFrame(
                FIXED_LENGTH,
                (buffer, offset, header) -> Protocol.HEADER_LENGTH
                        + new HeartbeatEncoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .encodedLength());
    }

    static OutgoingFrame resumeComplete(boolean hasHadShortLived) {
        return new OutgoingFrame(
                FIXED_LENGTH,
                (buffer, offset, header) -> Protocol.HEADER_LENGTH
                        + new ResumeCompleteEncoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .shortLived((short) (hasHadShortLived ? 1 : 0))
                                .encodedLength());
    }

    static OutgoingFrame shardMapApplied(long version) {
        return new OutgoingFrame(
                FIXED_LENGTH,
                (buffer, offset, header) -> Protocol.HEADER_LENGTH
                        + new ShardMapAppliedEncoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .mapVersion(version)
                                .encodedLength());
    }
}
