package io.epona.cluster.log;

import io.aeron.protocol.DataHeaderFlyweight;
import io.epona.shaded.io.aeron.cluster.client.AeronCluster;
import io.epona.shaded.io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.epona.shaded.io.aeron.cluster.codecs.NewLeadershipTermEventDecoder;
import io.epona.shaded.io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Reassembles the entries of the Raft log from its frames, and decodes the two kinds that Epona uses. */
public final class RaftEntryDecoder {
    private final Handler handler;
    private final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();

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

    void onFrame(DataHeaderFlyweight frame, long endPosition) {
        if ((frame.flags() & DataHeaderFlyweight.BEGIN_FLAG) != 0) {
            length = 0;
        } else if (length < 0) {
            return;
        }
        int payloadLength = frame.frameLength() - DataHeaderFlyweight.HEADER_LENGTH;
        entry.putBytes(length, frame, DataHeaderFlyweight.HEADER_LENGTH, payloadLength);
        length += payloadLength;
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
