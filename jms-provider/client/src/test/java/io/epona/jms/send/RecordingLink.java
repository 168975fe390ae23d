package io.epona.jms.send;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SendBatchDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A link that keeps the frames written to it. */
final class RecordingLink implements FrameLink {
    /** A message of a send frame. */
    record Sent(long sequence, byte[] message, boolean isIntact) {}

    /** @param sends none for a frame of another type */
    record Frame(int template, int length, List<Sent> sends) {}

    private final ConcurrentLinkedQueue<Frame> frames = new ConcurrentLinkedQueue<>();

    /** Returns and forgets the frames so far. */
    List<Frame> take() {
        List<Frame> taken = new ArrayList<>();
        for (Frame frame = frames.poll(); frame != null; frame = frames.poll()) {
            taken.add(frame);
        }
        return taken;
    }

    @Override
    public void write(ByteBuf written) {
        while (written.isReadable()) {
            byte[] bytes = new byte[written.readIntLE()];
            written.readBytes(bytes);
            NioBuffer frame = new NioBuffer();
            frame.wrap(bytes);
            int template = new MessageHeaderDecoder().wrap(frame, 0).templateId();
            boolean isSend = template == SendDecoder.TEMPLATE_ID || template == SendBatchDecoder.TEMPLATE_ID;
            frames.add(new Frame(template, bytes.length, isSend ? sendsOf(frame) : List.of()));
        }
        written.release();
    }

    private static List<Sent> sendsOf(NioBuffer frame) {
        SendDecoder send = new SendDecoder()
                .wrap(frame, MessageHeaderDecoder.ENCODED_LENGTH, SendDecoder.BLOCK_LENGTH, SendDecoder.SCHEMA_VERSION);
        // The first message's checksum and length lie as those of the others do.
        MessageBatch each = new MessageBatch().wrap(frame, send.limit() - Integer.BYTES, frame.capacity());
        List<Sent> sends = new ArrayList<>();
        while (each.next()) {
            byte[] message = new byte[each.length()];
            frame.getBytes(each.offset(), message);
            long sequence = send.sequence() == 0 ? 0 : send.sequence() + sends.size();
            sends.add(new Sent(sequence, message, each.checksum() == MessageChecksum.of(message, 0, message.length)));
        }
        return sends;
    }

    @Override
    public boolean tryWriteDirectly(ByteBuf written) {
        return false;
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void setReading(boolean isReading) {
        // Nothing is read.
    }

    @Override
    public void setMaxFrameLength(int length) {
        // Nothing is read.
    }

    @Override
    public void close() {
        // There is no socket.
    }

    @Override
    public long lastReadNs() {
        return 0;
    }

    @Override
    public String remoteAddress() {
        return "test";
    }
}
