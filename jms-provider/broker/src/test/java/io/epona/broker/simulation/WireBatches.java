package io.epona.broker.simulation;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DeliveryEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SendBatchDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.protocol.wire.SendEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;

/** Joins and splits batches as the wire protocol's page describes them, without the broker's cursor. */
final class WireBatches {
    private WireBatches() {}

    /** The batch of a send or batch and the send after it; null if they cannot be one. */
    static byte[] joinSends(byte[] earlier, byte[] later) {
        int template = templateOf(earlier);
        if (templateOf(later) != SendDecoder.TEMPLATE_ID
                || template != SendDecoder.TEMPLATE_ID && template != SendBatchDecoder.TEMPLATE_ID) {
            return null;
        }
        SendDecoder first = send(earlier);
        SendDecoder next = send(later);
        int count = entryOffsets(WireMessages.wrap(earlier), first.limit()).size();
        if (next.session() != first.session()
                || next.transacted() != first.transacted()
                || next.sequence() != (first.sequence() == 0 ? 0 : first.sequence() + count)) {
            return null;
        }
        int start = next.limit() + Integer.BYTES;
        return append(
                earlier, SendBatchDecoder.TEMPLATE_ID, next.checksum(), next.buffer(), start, later.length - start);
    }

    /** The batch of these messages in session 1, without a sequence. */
    static byte[] of(List<byte[]> messages, boolean isTransacted) {
        byte[] first = messages.getFirst();
        NioBuffer buffer = NioBuffer.growable(1024);
        int length = new SendEncoder()
                .wrapAndApplyHeader(buffer, 0, WireConnection.HEADER)
                .session(1)
                .transacted(WireConnection.flag(isTransacted))
                .checksum(MessageChecksum.of(first, 0, first.length))
                .putMessage(first, 0, first.length)
                .limit();
        byte[] frame = WireMessages.bytes(buffer, length);
        for (byte[] next : messages.subList(1, messages.size())) {
            int checksum = MessageChecksum.of(next, 0, next.length);
            frame = append(frame, SendBatchDecoder.TEMPLATE_ID, checksum, WireMessages.wrap(next), 0, next.length);
        }
        return frame;
    }

    /** A frame with one more message; null if that would be too long. */
    static byte[] append(byte[] frame, int template, int checksum, DirectBuffer message, int offset, int length) {
        int start = frame.length + 2 * Integer.BYTES;
        if (start + length > MessageBatch.MAX_LENGTH) {
            return null;
        }
        NioBuffer batch = WireMessages.wrap(Arrays.copyOf(frame, start + length));
        batch.putShort(MessageHeaderDecoder.templateIdEncodingOffset(), (short) template);
        batch.putInt(frame.length, checksum);
        batch.putInt(frame.length + Integer.BYTES, length);
        batch.putBytes(start, message, offset, length);
        return batch.byteArray();
    }

    /** The single deliveries that a batch stands for. */
    static List<DeliveryDecoder> splitDeliveries(NioBuffer batch) {
        int lengthAt = Protocol.HEADER_LENGTH + DeliveryDecoder.BLOCK_LENGTH;
        DeliveryDecoder first = delivery(batch);
        List<DeliveryDecoder> deliveries = new ArrayList<>();
        for (int at : entryOffsets(batch, lengthAt)) {
            NioBuffer single = NioBuffer.allocate(lengthAt + Integer.BYTES + batch.getInt(at));
            single.putBytes(0, batch, 0, lengthAt);
            new DeliveryEncoder()
                    .wrap(single, Protocol.HEADER_LENGTH)
                    .deliveryId(first.deliveryId() + deliveries.size())
                    .messageNumber(first.messageNumber() + deliveries.size())
                    .checksum(batch.getInt(at - Integer.BYTES))
                    .putMessage(batch, at + Integer.BYTES, batch.getInt(at));
            deliveries.add(delivery(single));
        }
        return deliveries;
    }

    /** The offset of each message's length, given that of the first. */
    private static List<Integer> entryOffsets(NioBuffer frame, int first) {
        List<Integer> offsets = new ArrayList<>();
        for (int at = first; at < frame.capacity(); at += 2 * Integer.BYTES + frame.getInt(at)) {
            offsets.add(at);
        }
        return offsets;
    }

    private static int templateOf(byte[] frame) {
        return new MessageHeaderDecoder().wrap(WireMessages.wrap(frame), 0).templateId();
    }

    private static SendDecoder send(byte[] frame) {
        return new SendDecoder()
                .wrap(WireMessages.wrap(frame), Protocol.HEADER_LENGTH, SendDecoder.BLOCK_LENGTH, Protocol.VERSION);
    }

    private static DeliveryDecoder delivery(NioBuffer frame) {
        return new DeliveryDecoder()
                .wrap(frame, Protocol.HEADER_LENGTH, DeliveryDecoder.BLOCK_LENGTH, Protocol.VERSION);
    }
}
