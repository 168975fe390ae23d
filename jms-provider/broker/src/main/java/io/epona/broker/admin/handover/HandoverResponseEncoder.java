package io.epona.broker.admin.handover;

import io.epona.broker.session.outbound.ClientSocket;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.BacklogOffer;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BacklogPutEncoder;
import io.epona.protocol.wire.BacklogTakenEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/** Encodes the responses of a handover. */
final class HandoverResponseEncoder {
    private static final int MAX_REASON_LENGTH = 8 * Protocol.MAX_NAME_LENGTH;

    private HandoverResponseEncoder() {}

    static void taken(ClientSocket socket, long request, BacklogOffer offer) {
        byte[] content = offer.fragment().content();
        byte[] blocker = Utf8.encode(Utf8.truncate(offer.blocker(), MAX_REASON_LENGTH));
        MutableDirectBuffer buffer = socket.begin(Protocol.HEADER_LENGTH
                + BacklogTakenEncoder.BLOCK_LENGTH
                + BacklogTakenEncoder.contentHeaderLength()
                + content.length
                + BacklogTakenEncoder.blockerHeaderLength()
                + blocker.length);
        BacklogTakenEncoder frame = new BacklogTakenEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder())
                .request(request)
                .complete((short) (offer.isComplete() ? 1 : 0));
        offer.fragment().encode(frame.fragment());
        frame.putContent(content, 0, content.length).putBlocker(blocker, 0, blocker.length);
        socket.end(Protocol.HEADER_LENGTH + frame.encodedLength());
    }

    static void put(ClientSocket socket, long request, BacklogReceipt receipt) {
        byte[] reason = Utf8.encode(Utf8.truncate(receipt.reason(), MAX_REASON_LENGTH));
        MutableDirectBuffer buffer = socket.begin(Protocol.HEADER_LENGTH
                + BacklogPutEncoder.BLOCK_LENGTH
                + BacklogPutEncoder.reasonHeaderLength()
                + reason.length);
        BacklogPutEncoder frame = new BacklogPutEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder())
                .request(request)
                .transfer(receipt.transfer())
                .outcome(receipt.outcome())
                .received(receipt.received())
                .putReason(reason, 0, reason.length);
        socket.end(Protocol.HEADER_LENGTH + frame.encodedLength());
    }
}
