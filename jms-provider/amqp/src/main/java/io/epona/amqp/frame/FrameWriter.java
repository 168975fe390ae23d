package io.epona.amqp.frame;

import io.epona.amqp.message.Payload;
import io.epona.gateway.GatewaySocket;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import org.apache.qpid.protonj2.types.security.SaslPerformative;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Encodes a connection's frames, and gathers them into few writes. Event loop only. */
public final class FrameWriter {
    private static final int MIN_MAX_FRAME_LENGTH = 512;
    private static final int FIRST_BATCH_LENGTH = 2048;
    private static final int BATCH_LENGTH = 64 * 1024;

    private final AmqpCodec codec;
    private final GatewaySocket socket;
    private int maxFrameLength = MIN_MAX_FRAME_LENGTH;
    private ByteBuf batch;

    // Consecutive deliveries with the same outcome share a disposition, which precedes any later frame.
    private Disposition disposition;
    private int dispositionChannel;

    /** Writes to this socket. */
    public FrameWriter(AmqpCodec codec, GatewaySocket socket) {
        this.codec = codec;
        this.socket = socket;
    }

    /** Applies the client's {@code max-frame-size}. */
    public void limitFrames(long length) {
        maxFrameLength = (int) Math.max(MIN_MAX_FRAME_LENGTH, Math.min(length, FrameReader.MAX_FRAME_LENGTH));
    }

    /** Begins a layer of the protocol. */
    public void header(ProtocolHeader header) {
        batch(Long.BYTES).writeLong(header.bytes());
    }

    /** Writes a frame without a body. */
    public void heartbeat() {
        writeHeader(0, 0, 0);
    }

    /** Writes an AMQP or SASL performative. */
    public void write(int channel, Object performative) {
        writeDisposition();
        int length = codec.encode(performative);
        writeHeader(channel, performative instanceof SaslPerformative ? FrameReader.SASL_TYPE : 0, length)
                .writeBytes(codec.encoded(), 0, length);
        endFrame();
    }

    /** Writes a transfer with as much of a message as fits, from an offset on, and returns the next offset. */
    public int transfer(int channel, Transfer transfer, Payload message, int offset) {
        writeDisposition();
        int length = codec.encode(transfer.setMore(false));
        int part = message.length() - offset;
        if (FrameReader.HEADER_LENGTH + length + part > maxFrameLength) {
            length = codec.encode(transfer.setMore(true));
            part = maxFrameLength - FrameReader.HEADER_LENGTH - length;
        }
        ByteBuf frame = writeHeader(channel, 0, length + part).writeBytes(codec.encoded(), 0, length);
        message.writeTo(frame, offset, part);
        endFrame();
        return offset + part;
    }

    /** Writes the state of a delivery, as the side with this role. */
    public void disposition(int channel, Role role, int deliveryId, DeliveryState state, boolean isSettled) {
        if (disposition != null
                && dispositionChannel == channel
                && disposition.getRole() == role
                && disposition.getState() == state
                && disposition.getSettled() == isSettled
                && disposition.getLast() + 1 == Integer.toUnsignedLong(deliveryId)) {
            disposition.setLast(deliveryId);
            return;
        }
        writeDisposition();
        dispositionChannel = channel;
        disposition = new Disposition()
                .setRole(role)
                .setFirst(deliveryId)
                .setLast(deliveryId)
                .setState(state)
                .setSettled(isSettled);
        socket.requestFlush();
    }

    private void writeDisposition() {
        Disposition due = disposition;
        if (due != null) {
            disposition = null;
            write(dispositionChannel, due);
        }
    }

    private ByteBuf writeHeader(int channel, int type, int bodyLength) {
        return batch(FrameReader.HEADER_LENGTH + bodyLength)
                .writeInt(FrameReader.HEADER_LENGTH + bodyLength)
                .writeByte(FrameReader.HEADER_LENGTH / FrameReader.WORD_LENGTH)
                .writeByte(type)
                .writeShort(channel);
    }

    /** Returns a buffer with room for this many bytes. One that is too short is sent, since growing would copy it. */
    private ByteBuf batch(int room) {
        int capacity = FIRST_BATCH_LENGTH;
        if (batch != null && batch.writableBytes() < room) {
            capacity = Math.min(4 * batch.capacity(), BATCH_LENGTH);
            writeBatch();
        }
        if (batch == null) {
            batch = socket.channel().alloc().ioBuffer(Math.max(capacity, room));
            socket.requestFlush();
        }
        return batch;
    }

    private void endFrame() {
        if (batch.readableBytes() >= BATCH_LENGTH) {
            flush();
        }
    }

    /** Passes what has been gathered to the socket. */
    public void flush() {
        writeDisposition();
        writeBatch();
    }

    private void writeBatch() {
        if (batch != null) {
            ByteBuf full = batch;
            batch = null;
            socket.channel().write(full);
        }
    }
}
