package io.epona.jms.session;

import io.epona.protocol.Protocol;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.SendBatchEncoder;
import io.epona.protocol.wire.SendEncoder;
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
        MutableDirectBuffer out = to.begin(OVERHEAD + first.length() + appendedLength);
        send.wrapAndApplyHeader(out, to.offset(), header)
                .session(session)
                .transacted((short) (batch.isTransacted() ? 1 : 0))
                .sequence(batch.firstSequence())
                .checksum(checksum)
                .putMessage(first.array(), first.offset(), first.length());
        if (appendedLength > 0) {
            header.templateId(SendBatchEncoder.TEMPLATE_ID);
            out.putBytes(send.limit(), first.array(), first.offset() + first.length(), appendedLength);
        }
        to.end(Protocol.HEADER_LENGTH + send.encodedLength() + appendedLength);
    }
}
