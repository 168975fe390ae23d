package io.epona.broker.session.outbound;

import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.queue.MessageGroupKey;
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

    /** The batch key and the frame of the previous delivery. */
    private Object key;

    private long frame;

    /** See {@link BrokerFrameEncoder#delivery}. */
    void write(
            ClientSocket socket,
            long consumer,
            long deliveryId,
            QueueEntryChunk chunk,
            int index,
            QueuedMessageReader message,
            Object batchKey) {
        long number = chunk.number(index);
        int minCount = number <= MessageQueue.of(chunk).markedUpTo() ? 2 : 1;
        int newCount = Math.max(minCount, DeliveryHistory.nextCount(chunk.deliveryCount(index)));
        byte newFlags = flags(message.isPersistent(), chunk.group(index));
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
            writeFrame(socket, consumer, deliveryId, number, message);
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
        // Allocate the encoders each time: storing each peer's buffer in a long-lived one would make work for the
        // garbage collector.
        DeliveryEncoder delivery = new DeliveryEncoder()
                .wrapAndApplyHeader(buffer, MessageFrames.offset(socket, message), new MessageHeaderEncoder());
        delivery.consumer(consumer)
                .deliveryCount(deliveryCount)
                .deliveryId(deliveryId)
                .messageNumber(number)
                .checksum(message.checksum());
        buffer.putByte(delivery.offset() + DeliveryEncoder.flagsEncodingOffset(), flags);
        MessageFrames.end(socket, buffer, OVERHEAD, number, message);
        frame = socket.lastFrame();
    }
}
