package io.epona.broker.session.outbound;

import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DeliveryEncoder;
import io.epona.protocol.wire.DeliveryFlagsEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/** Encodes deliveries. Consecutive messages for one consumer share a frame, as a {@link MessageBatch}. */
final class DeliveryFrameEncoder {
    private static final int OVERHEAD =
            Protocol.HEADER_LENGTH + DeliveryEncoder.BLOCK_LENGTH + DeliveryEncoder.messageHeaderLength();

    // The fields with which a delivery continues the previous one.

    private long nextId;
    private long nextNumber;
    private int deliveryCount;
    private byte flags;

    /** The encoding and the frame of the previous delivery. The encoding is null if nothing may be appended. */
    private DeliveryEncoding key;

    private long frame;

    /** See {@link BrokerFrameEncoder#delivery}. */
    void write(
            ClientSocket socket,
            long consumer,
            long deliveryId,
            QueueEntryChunk chunk,
            int index,
            QueuedMessageReader message,
            DeliveryEncoding encoding) {
        long number = chunk.number(index);
        int minCount = MessageQueue.of(chunk).isFlagged(chunk, index) ? 2 : 1;
        int newCount = Math.max(minCount, DeliveryHistory.nextCount(chunk.deliveryCount(index)));
        byte newFlags = flags(message.isPersistent(), chunk.group(index));
        boolean isCached = encoding.takeCached(number);
        DeliveryEncoding batchKey = encoding.acceptsBatches() && !isCached ? encoding : null;
        boolean isAppended = batchKey != null
                && batchKey == key
                && number == nextNumber
                && deliveryId == nextId
                && newCount == deliveryCount
                && newFlags == flags
                && message.externalBody() == null
                && socket.appendDelivery(
                        frame, message.checksum(), message.buffer(), message.offset(), message.length());
        nextId = deliveryId + 1;
        nextNumber = number + 1;
        if (!isAppended) {
            deliveryCount = newCount;
            flags = newFlags;
            if (isCached) {
                writeReference(socket, consumer, deliveryId, number, message.checksum());
            } else {
                writeFrame(socket, consumer, deliveryId, number, message);
            }
            if (key != batchKey) {
                // Skipping a redundant store avoids the garbage collector's write barrier.
                key = batchKey;
            }
        }
    }

    private static byte flags(boolean isPersistent, long group) {
        byte flags = DeliveryFlagsEncoder.persistent((byte) 0, isPersistent);
        flags = DeliveryFlagsEncoder.grouped(flags, group != MessageGroupKey.NONE);
        return DeliveryFlagsEncoder.firstInGroup(flags, MessageGroupKey.isFirst(group));
    }

    private void writeFrame(
            ClientSocket socket, long consumer, long deliveryId, long number, QueuedMessageReader message) {
        MutableDirectBuffer buffer = MessageFrames.begin(socket, OVERHEAD, message);
        encodeHead(buffer, MessageFrames.offset(socket, message), consumer, deliveryId, number, message.checksum());
        MessageFrames.end(socket, buffer, OVERHEAD, number, message);
        frame = socket.lastFrame();
    }

    /** Writes a delivery with an empty message, for which the client substitutes its cached copy. */
    private void writeReference(ClientSocket socket, long consumer, long deliveryId, long number, int checksum) {
        MutableDirectBuffer buffer = socket.begin(OVERHEAD);
        encodeHead(buffer, socket.offset(), consumer, deliveryId, number, checksum);
        buffer.putInt(socket.offset() + OVERHEAD - Integer.BYTES, 0);
        socket.end(OVERHEAD);
    }

    private void encodeHead(
            MutableDirectBuffer buffer, int offset, long consumer, long deliveryId, long number, int checksum) {
        // Allocate the encoders each time: storing each peer's buffer in a long-lived one would make work for the
        // garbage collector.
        DeliveryEncoder delivery = new DeliveryEncoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder());
        delivery.consumer(consumer)
                .deliveryCount(deliveryCount)
                .deliveryId(deliveryId)
                .messageNumber(number)
                .checksum(checksum);
        buffer.putByte(delivery.offset() + DeliveryEncoder.flagsEncodingOffset(), flags);
    }
}
