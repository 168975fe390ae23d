package io.epona.amqp.frame;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.qpid.protonj2.types.security.SaslPerformative;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.Performative;

/** Buffers a client's input, and cuts it into protocol headers and frames. Event loop only. */
public final class FrameReader {
    /** The longest frame in either direction. No text in such a frame is too long for the core. */
    public static final int MAX_FRAME_LENGTH = 64 * 1024;

    static final int HEADER_LENGTH = 8;
    static final int WORD_LENGTH = 4;
    static final int SASL_TYPE = 1;

    private final AmqpCodec codec;
    private ByteBuf input = Unpooled.EMPTY_BUFFER;

    /** Starts without input. */
    public FrameReader(AmqpCodec codec) {
        this.codec = codec;
    }

    /** Appends input, and takes ownership of the buffer. */
    public void add(ByteBuf bytes) {
        input = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(bytes.alloc(), input, bytes);
    }

    /**
     * Returns the next protocol header; null if it has not arrived yet.
     *
     * @throws AmqpException if it is that of another protocol or version
     */
    public ProtocolHeader nextHeader() {
        if (input.readableBytes() < Long.BYTES) {
            return null;
        }
        long bytes = input.readLong();
        for (ProtocolHeader header : ProtocolHeader.values()) {
            if (header.bytes() == bytes) {
                return header;
            }
        }
        throw new AmqpException(
                ConnectionError.FRAMING_ERROR,
                "not AMQP 1.0: header=" + HexFormat.of().toHexDigits(bytes));
    }

    /**
     * Returns the next frame; null if it has not arrived completely.
     *
     * @throws AmqpException if it is malformed, too long, or of the other layer
     */
    public Frame next(boolean isSasl) {
        if (input.readableBytes() < HEADER_LENGTH) {
            return null;
        }
        int start = input.readerIndex();
        long length = input.getUnsignedInt(start);
        int bodyOffset = input.getUnsignedByte(start + 4) * WORD_LENGTH;
        int type = input.getUnsignedByte(start + 5);
        int channel = input.getUnsignedShort(start + 6);
        if (length > MAX_FRAME_LENGTH) {
            throw new AmqpException(
                    ConnectionError.FRAMING_ERROR, "frame too long: length=" + length + " limit=" + MAX_FRAME_LENGTH);
        } else if (bodyOffset < HEADER_LENGTH || bodyOffset > length || type != (isSasl ? SASL_TYPE : 0)) {
            throw new AmqpException(
                    ConnectionError.FRAMING_ERROR,
                    "invalid frame header: length=" + length + " bodyOffset=" + bodyOffset + " type=" + type);
        } else if (input.readableBytes() < length) {
            return null;
        }
        ByteBuffer body = ByteBuffer.wrap(codec.frameBytes(), 0, (int) length - bodyOffset);
        input.skipBytes(bodyOffset).readBytes(body.array(), 0, body.limit());
        if (!body.hasRemaining()) {
            return new Frame(channel, (int) length, null, body);
        }
        Object performative = codec.decode(body, isSasl);
        if (!(isSasl ? performative instanceof SaslPerformative : performative instanceof Performative)) {
            throw new AmqpException(AmqpError.DECODE_ERROR, "frame has no performative");
        }
        return new Frame(channel, (int) length, performative, body);
    }

    /**
     * Frees the input that has been read. An idle connection keeps no buffer, and the start of a frame keeps a small
     * one.
     */
    public void compact() {
        if (!input.isReadable()) {
            clear();
        } else if (input.capacity() > 2 * input.readableBytes()) {
            ByteBuf rest = input.alloc().buffer(input.readableBytes()).writeBytes(input);
            input.release();
            input = rest;
        }
    }

    /** Drops all input. */
    public void clear() {
        input.release();
        input = Unpooled.EMPTY_BUFFER;
    }

    /** The size of the buffer, in bytes. */
    public int heldBytes() {
        return input.capacity();
    }

    /** How many bytes have not been read. */
    public int unreadBytes() {
        return input.readableBytes();
    }
}
