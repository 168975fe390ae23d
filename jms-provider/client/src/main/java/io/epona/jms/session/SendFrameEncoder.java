package io.epona.jms.session;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.SendBatchEncoder;
import io.epona.protocol.wire.SendEncoder;
import java.util.Arrays;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes sends. While a send's frame is the last in the buffer, the session's next sends to the same destination join
 * it as a {@link MessageBatch}. No send waits for that: a batch is whatever accumulates until the next flush.
 * Guarded by the lock of the {@link FrameWriter}.
 */
final class SendFrameEncoder {
    private static final int OVERHEAD =
            MessageHeaderEncoder.ENCODED_LENGTH + SendEncoder.BLOCK_LENGTH + SendEncoder.messageHeaderLength();

    /** The offset of the destination name's length in an encoded message. */
    private static final int NAME_AT = Protocol.HEADER_LENGTH + MessageDecoder.BLOCK_LENGTH;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SendEncoder send = new SendEncoder();
    private final NioBuffer view = new NioBuffer();
    private boolean mayBatch;

    /** The buffer that holds the last send; null if there was none, or batches are not supported. */
    private OutgoingFrameBuffer buffer;

    private long frame;
    private int session;
    private boolean isTransacted;
    private long nextSequence;

    /** The last send's destination name as encoded, with its length. */
    private final NioBuffer name = NioBuffer.growable(64);

    private int nameLength;

    /** Starts over for a link with this protocol version. */
    void reset(int protocolVersion) {
        mayBatch = protocolVersion >= Protocol.BATCH_VERSION;
        buffer = null;
    }

    /** Lets go of the last message's array, which may be large. */
    void clear() {
        view.wrap(new byte[0]);
    }

    /** @param sequence 0 for a send that is not confirmed */
    void encode(
            OutgoingFrameBuffer to,
            int newSession,
            boolean isInTransaction,
            long sequence,
            EncodedMessageSlice message,
            int checksum) {
        view.wrap(message.array(), message.offset(), message.length());
        boolean isAppended = to == buffer
                && newSession == session
                && isInTransaction == isTransacted
                && sequence == nextSequence
                && hasSameDestination(message)
                && to.appendToBatch(frame, SendBatchEncoder.TEMPLATE_ID, checksum, view, 0, message.length());
        nextSequence = sequence == 0 ? 0 : sequence + 1;
        if (isAppended) {
            return;
        }
        MutableDirectBuffer out = to.begin(OVERHEAD + message.length());
        send.wrapAndApplyHeader(out, to.offset(), header)
                .session(newSession)
                .transacted((short) (isInTransaction ? 1 : 0))
                .sequence(sequence)
                .checksum(checksum)
                .putMessage(message.array(), message.offset(), message.length());
        to.end(Protocol.HEADER_LENGTH + send.encodedLength());
        if (mayBatch) {
            buffer = to;
            frame = to.lastFrame();
            session = newSession;
            isTransacted = isInTransaction;
            nameLength = Short.BYTES + Short.toUnsignedInt(view.getShort(NAME_AT));
            name.putBytes(0, view, NAME_AT, nameLength);
        }
    }

    private boolean hasSameDestination(EncodedMessageSlice message) {
        int start = message.offset() + NAME_AT;
        return NAME_AT + nameLength <= message.length()
                && Arrays.equals(message.array(), start, start + nameLength, name.byteArray(), 0, nameLength);
    }
}
