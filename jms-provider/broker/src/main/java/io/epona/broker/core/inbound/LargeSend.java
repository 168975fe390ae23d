package io.epona.broker.core.inbound;

import io.epona.broker.message.ExternalBody;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.SendPipeline;
import io.epona.broker.storage.body.ExternalBodyWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.BufferBoundsException;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SendDecoder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * A {@code Send} that is too long to be held in memory. Its body goes to the journal as it arrives, and its
 * {@linkplain ExternalBody head} then takes the path of any message. Event loop only.
 *
 * <p>A malformed message is read to its end, because only its checksum tells whether the client is at fault.
 */
final class LargeSend {
    /** Enough for the frame's own fields and the length of the body. */
    private static final int START_LENGTH = Protocol.MAX_HEADERS_LENGTH + 1024;

    private final LargeSendReceiver receiver;
    private final BrokerConnection connection;
    private final int frameLength;
    private final CRC32C crc = new CRC32C();
    private final byte[] scratch = new byte[8 * 1024];
    private int receivedLength;
    /** Collects the start of the frame; null until content arrives, and once it is parsed. */
    private byte[] start;
    /** Null until the start is parsed. */
    private SendFields send;
    /** The message up to the content of its body; null if it is malformed. */
    private byte[] prefix;
    /** Null while the body is not being stored. */
    private ExternalBodyWriter writer;

    private record SendFields(int session, long sequence, boolean isTransacted, int checksum, int messageLength) {}

    LargeSend(LargeSendReceiver receiver, BrokerConnection connection, int frameLength) {
        this.receiver = receiver;
        this.connection = connection;
        this.frameLength = frameLength;
    }

    /**
     * Takes the next bytes of the frame. The last ones complete the send.
     *
     * @throws ProtocolViolationException if the frame is invalid
     */
    void write(DirectBuffer buffer, int offset, int length) {
        int taken = send == null ? collectStart(buffer, offset, length) : 0;
        for (int count; taken < length; taken += count) {
            count = Math.min(scratch.length, length - taken);
            buffer.getBytes(offset + taken, scratch, 0, count);
            crc.update(scratch, 0, count);
            store(buffer, offset + taken, count);
        }
        receivedLength += length;
        if (receivedLength == frameLength) {
            complete();
        }
    }

    private int collectStart(DirectBuffer buffer, int offset, int length) {
        start = start == null ? new byte[Math.min(frameLength, START_LENGTH)] : start;
        int count = Math.min(length, start.length - receivedLength);
        buffer.getBytes(offset, start, receivedLength, count);
        if (receivedLength + count == start.length) {
            parseStart();
            start = null;
        }
        return count;
    }

    private void parseStart() {
        NioBuffer frame = new NioBuffer();
        frame.wrap(start);
        int messageAt = parseFields(frame);
        crc.update(start, messageAt, start.length - messageAt);
        EncodedMessage message = new EncodedMessage();
        if (isValid(message, frame, messageAt)) {
            int bodyAt = message.offset(MessagePart.BODY);
            prefix = Arrays.copyOfRange(start, messageAt, bodyAt);
            writer = receiver.beginBody(connection, message, send.messageLength());
            store(frame, bodyAt, start.length - bodyAt);
        }
    }

    /** @return the offset of the message */
    private int parseFields(DirectBuffer frame) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, 0);
        int messageAt = Protocol.HEADER_LENGTH + header.blockLength() + SendDecoder.messageHeaderLength();
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID || header.templateId() != SendDecoder.TEMPLATE_ID) {
            throw new ProtocolViolationException(
                    ErrorCode.FRAME_TOO_LONG,
                    "only a send may be this long: template=" + header.templateId() + " length=" + frameLength);
        }
        SendDecoder fields = new SendDecoder().wrapAndApplyHeader(frame, 0, header);
        if (messageAt > frame.capacity() || fields.messageLength() != frameLength - messageAt) {
            throw new ProtocolViolationException(
                    ErrorCode.MALFORMED_FRAME, "message does not fill its frame: frameLength=" + frameLength);
        }
        send = new SendFields(
                (int) fields.session(),
                fields.sequence(),
                fields.transacted() != 0,
                fields.checksum(),
                fields.messageLength());
        return messageAt;
    }

    private boolean isValid(EncodedMessage message, DirectBuffer frame, int messageAt) {
        try {
            return message.wrap(frame, messageAt, send.messageLength())
                    && message.isWellFormed()
                    && message.end(MessagePart.BODY) == frameLength
                    && !message.isCompressed()
                    && !ExternalBody.isIn(frame, messageAt, send.messageLength());
        } catch (BufferBoundsException _) {
            // The message's headers and properties extend beyond the buffered start of the frame.
            return false;
        }
    }

    private void store(DirectBuffer buffer, int offset, int length) {
        if (writer != null && !writer.tryWrite(buffer, offset, length)) {
            close();
        }
    }

    private void complete() {
        SendPipeline pipeline = connection.session(send.session()).sendPipeline();
        if (send.checksum() != MessageChecksum.NONE && send.checksum() != (int) crc.getValue()) {
            pipeline.rejectCorrupt(send.sequence(), send.isTransacted(), send.messageLength(), send.checksum());
        } else if (prefix == null) {
            throw new ProtocolViolationException(
                    ErrorCode.MALFORMED_FRAME,
                    "long message is malformed or compressed, or its headers and properties are too long: length="
                            + send.messageLength() + " headersLimit=" + Protocol.MAX_HEADERS_LENGTH);
        } else {
            ExternalBody body = writer == null
                    ? new ExternalBody(
                            ExternalBody.DISCARDED, send.messageLength() - prefix.length, MessageChecksum.NONE, false)
                    : writer.reference();
            pipeline.sendHead(send.sequence(), send.isTransacted(), StoredMessage.of(body.head(prefix)));
        }
    }

    /** Whether the disk lags behind. */
    boolean isBusy() {
        return writer != null && writer.isBusy();
    }

    /** Stops storing the body. Compaction deletes it unless the message was accepted. */
    void close() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }
}
