package io.epona.broker.site.link;

import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DisconnectEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * A frame of the site link. Its length and protocol id are where the wire protocol has them, so each port recognizes
 * the other's peers.
 */
record LinkFrame(FrameType type, BlockReader body) {
    /** The maximum size of a frame before the login, which allows for the longest token. */
    static final int MAX_LOGIN_LENGTH = 20 * 1024;

    static final int MAX_REQUEST_LENGTH = 1 << 20;
    /** The maximum size of a response, which allows for a chunk that ends with the largest record. */
    static final int MAX_RESPONSE_LENGTH = JournalRecordFormat.MAX_BODY_LENGTH + MAX_REQUEST_LENGTH;

    /** The version of the link's protocol. It rises only with a change that older builds cannot ignore. */
    private static final short VERSION = 1;

    private static final short PROTOCOL_ID = 0x5345;
    private static final int HEADER_LENGTH = 12;
    /** The bytes that the length counts besides the body: the rest of the header, and the body's checksum. */
    private static final int OVERHEAD = 12;

    static void write(LinkSocket socket, FrameType type, BlockWriter body) throws IOException {
        ByteBuffer header = allocate(HEADER_LENGTH)
                .putInt(OVERHEAD + body.length())
                .putShort(VERSION)
                .putShort((short) type.ordinal())
                .putShort(PROTOCOL_ID);
        socket.write(header.putShort(headerChecksum(header)).array());
        CRC32C checksum = new CRC32C();
        for (ByteBuffer part : body.parts()) {
            socket.write(part.array(), part.arrayOffset(), part.remaining());
            checksum.update(part);
        }
        socket.write(allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
        socket.flush();
    }

    /** @throws ProtocolException if the frame is damaged, too long, or of another protocol or version */
    static LinkFrame read(LinkSocket socket, int maxLength) throws IOException {
        ByteBuffer header = socket.read(HEADER_LENGTH);
        int length = header.getInt() - OVERHEAD;
        short version = header.getShort();
        FrameType type = FrameType.of(header.getShort());
        short protocol = header.getShort();
        if (protocol != PROTOCOL_ID) {
            throw new ForeignProtocolException(
                    protocol == DisconnectEncoder.SCHEMA_ID
                            ? "this is a broker's client port, use its site.port"
                            : "peer does not speak the protocol of a site port");
        } else if (header.getShort() != headerChecksum(header)) {
            throw new ProtocolException("frame is damaged, its header has a wrong checksum");
        } else if (version != VERSION) {
            throw new ProtocolException(
                    "site link versions differ, upgrade the older side: version=" + version + " supported=" + VERSION);
        } else if (length < 0 || length > maxLength) {
            throw new ProtocolException("frame length out of range: length=" + length + " allowed=0.." + maxLength);
        }
        ByteBuffer body = socket.read(length + Integer.BYTES);
        if (body.getInt(length) != checksum(body, length)) {
            throw new ProtocolException("frame is damaged, its body has a wrong checksum: length=" + length);
        }
        return new LinkFrame(type, new BlockReader(body.limit(length)));
    }

    /** Writes the wire protocol's {@code Disconnect}, which a JMS client reports to its application. */
    static void writeDisconnect(LinkSocket socket, String reason) throws IOException {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        int length = Protocol.HEADER_LENGTH
                + DisconnectEncoder.BLOCK_LENGTH
                + DisconnectEncoder.reasonHeaderLength()
                + text.length;
        byte[] frame = allocate(Integer.BYTES + length).putInt(length).array();
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(frame);
        new DisconnectEncoder()
                .wrapAndApplyHeader(buffer, Integer.BYTES, new MessageHeaderEncoder())
                .code(ErrorCode.NOT_EPONA.number())
                .putReason(text, 0, text.length);
        socket.write(frame);
        socket.flush();
    }

    private static ByteBuffer allocate(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** The checksum of a frame's header. Without it, a damaged length would stall the reader until its timeout. */
    private static short headerChecksum(ByteBuffer header) {
        return (short) checksum(header, HEADER_LENGTH - Short.BYTES);
    }

    private static int checksum(ByteBuffer buffer, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(buffer.array(), 0, length);
        return (int) checksum.getValue();
    }
}
