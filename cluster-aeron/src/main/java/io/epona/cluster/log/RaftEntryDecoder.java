package io.epona.cluster.log;

import io.aeron.protocol.DataHeaderFlyweight;
import io.epona.buffer.NioBuffer;
import io.epona.shaded.io.aeron.cluster.client.AeronCluster;
import io.epona.shaded.io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.epona.shaded.io.aeron.cluster.codecs.NewLeadershipTermEventDecoder;
import io.epona.shaded.io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import org.agrona.DirectBuffer;

/** Reassembles the entries of the Raft log from its frames, and decodes the two kinds that Epona uses. */
public final class RaftEntryDecoder {
    private static final int INITIAL_LENGTH = 4096;

    private final Handler handler;
    private final NioBuffer entry = NioBuffer.growable(INITIAL_LENGTH);

    /** Negative before the first entry begins: a purged log may start within one. */
    private int length = -1;

    /** Receives the entries in their order. */
    public interface Handler {
        void onTerm(long term);

        /** @param position where the log continues */
        void onProposal(DirectBuffer buffer, int offset, int length, long position);
    }

    RaftEntryDecoder(Handler handler) {
        this.handler = handler;
    }

    void onFrame(AeronFrame frame, long endPosition) {
        if ((frame.flags() & DataHeaderFlyweight.BEGIN_FLAG) != 0) {
            length = 0;
        } else if (length < 0) {
            return;
        }
        length += frame.copyPayload(entry, length);
        if ((frame.flags() & DataHeaderFlyweight.END_FLAG) == 0) {
            return;
        }
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(entry, 0);
        if (header.templateId() == SessionMessageHeaderDecoder.TEMPLATE_ID) {
            int offset = AeronCluster.SESSION_HEADER_LENGTH;
            handler.onProposal(entry, offset, length - offset, endPosition);
        } else if (header.templateId() == NewLeadershipTermEventDecoder.TEMPLATE_ID) {
            handler.onTerm(new NewLeadershipTermEventDecoder()
                    .wrapAndApplyHeader(entry, 0, header)
                    .leadershipTermId());
        }
    }
}
