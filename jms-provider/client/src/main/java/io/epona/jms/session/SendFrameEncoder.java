package io.epona.jms.session;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.loop.FrameBufferPool;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.SendBatchEncoder;
import io.epona.protocol.wire.SendEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the frames of {@link SendBatch}es, and holds the one that is open. Guarded by the lock of the
 * {@link FrameWriter}.
 */
final class SendFrameEncoder {
    /** The bytes of a frame before its first message, without the length prefix. */
    static final int OVERHEAD =
            MessageHeaderEncoder.ENCODED_LENGTH + SendEncoder.BLOCK_LENGTH + SendEncoder.messageHeaderLength();

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SendEncoder send = new SendEncoder();

    /** Null if no batch is open. */
    private SendBatch open;

    private int openSession;
    private int openChecksum;
    /** Where its messages end; negative while it may still grow. */
    private int openEnd;

    private boolean isSharingBodies;

    /** Whether a frame too long for a pooled buffer refers to its body. Within the JVM, it must be in one piece. */
    void setSharingBodies(boolean isSharing) {
        isSharingBodies = isSharing;
    }

    /**
     * Holds an open batch until {@link #close}.
     *
     * @param checksum that of the first message
     */
    void hold(int session, SendBatch batch, int checksum) {
        assert open == null;
        open = batch;
        openSession = session;
        openChecksum = checksum;
        openEnd = -1;
    }

    /** Closes and encodes the open batch, if there is one. */
    void close(OutgoingFrameBuffer to) {
        SendBatch batch = open;
        if (batch != null) {
            EncodedMessageSlice first = batch.first();
            // If the allocation fails, the next call finds the batch again, and no message is lost.
            openEnd = openEnd < 0 ? batch.takeEnd() : openEnd;
            int appendedLength = openEnd - first.offset() - first.length();
            encode(to, openSession, batch, first, openChecksum, appendedLength);
            open = null;
            batch.onCopied();
        }
    }

    /** Drops the open batch, if there is one. */
    void discard() {
        if (open != null) {
            open.takeEnd();
            open.onCopied();
            open = null;
        }
    }

    /**
     * Encodes a batch that was never open.
     *
     * @param message its only message, as the link accepts it
     */
    void encode(OutgoingFrameBuffer to, int session, SendBatch batch, EncodedMessageSlice message, int checksum) {
        assert open == null;
        encode(to, session, batch, message, checksum, 0);
    }

    private void encode(
            OutgoingFrameBuffer to,
            int session,
            SendBatch batch,
            EncodedMessageSlice first,
            int checksum,
            int appendedLength) {
        int frameLength = OVERHEAD + first.length() + appendedLength;
        ByteBuffer body = first.sharedBody();
        if (body != null && isSharingBodies && frameLength > FrameBufferPool.MAX_LENGTH) {
            NioBuffer head = NioBuffer.allocate(OVERHEAD + first.headLength());
            encodeHead(head, 0, session, batch, first, checksum);
            to.addShared(head, body);
            return;
        }
        MutableDirectBuffer out = to.begin(frameLength);
        int headEnd = encodeHead(out, to.offset(), session, batch, first, checksum);
        if (body != null) {
            out.putBytes(headEnd, body, 0, body.remaining());
        } else if (appendedLength > 0) {
            header.templateId(SendBatchEncoder.TEMPLATE_ID);
            out.putBytes(headEnd, first.array(), first.offset() + first.length(), appendedLength);
        }
        to.end(frameLength);
    }

    /** Encodes a frame up to the end of its first message's head, and returns that offset. */
    private int encodeHead(
            MutableDirectBuffer out,
            int offset,
            int session,
            SendBatch batch,
            EncodedMessageSlice first,
            int checksum) {
        send.wrapAndApplyHeader(out, offset, header)
                .session(session)
                .transacted((short) (batch.isTransacted() ? 1 : 0))
                .sequence(batch.firstSequence())
                .checksum(checksum)
                .putMessage(first.array(), first.offset(), first.headLength());
        out.putInt(offset + OVERHEAD - SendEncoder.messageHeaderLength(), first.length(), ByteOrder.LITTLE_ENDIAN);
        return send.limit();
    }
}
