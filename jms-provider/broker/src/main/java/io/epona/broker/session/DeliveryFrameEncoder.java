package io.epona.broker.session;

import io.epona.broker.delivery.QueuedMessageReader;
import io.epona.broker.queue.MessageGroupKey;
import io.epona.broker.runtime.ClientSocket;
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

    /**
     * The fields of a {@code Delivery} frame other than the message.
     *
     * @param group see {@link MessageGroupKey}
     */
    record DeliveryFields(
            long consumer, long deliveryId, long messageNumber, int deliveryCount, boolean isPersistent, long group) {
        byte flags() {
            byte flags = DeliveryFlagsEncoder.persistent((byte) 0, isPersistent);
            flags = DeliveryFlagsEncoder.grouped(flags, group != MessageGroupKey.NONE);
            return DeliveryFlagsEncoder.firstInGroup(flags, MessageGroupKey.isFirst(group));
        }
    }

    /**
     * @param batchKey stands for one consumer on one socket; null if it accepts no batches. Keeping the socket instead
     *     would keep a closed in-process client, and its class loader, from being collected
     */
    void write(ClientSocket peer, DeliveryFields fields, QueuedMessageReader message, Object batchKey) {
        boolean isAppended = batchKey != null
                && batchKey == key
                && fields.messageNumber() == nextNumber
                && fields.deliveryId() == nextId
                && fields.deliveryCount() == deliveryCount
                && fields.flags() == flags
                && peer.appendDelivery(frame, message.checksum(), message.buffer(), message.offset(), message.length());
        nextId = fields.deliveryId() + 1;
        nextNumber = fields.messageNumber() + 1;
        if (!isAppended) {
            writeFrame(peer, fields, message);
            if (key != batchKey) {
                // Skipping a redundant store avoids the garbage collector's write barrier.
                key = batchKey;
            }
        }
    }

    private void writeFrame(ClientSocket peer, DeliveryFields fields, QueuedMessageReader message) {

        deliveryCount = fields.deliveryCount();
        flags = fields.flags();
        MutableDirectBuffer buffer = MessageFrames.begin(peer, OVERHEAD, message);
        // Allocate the encoders each time: storing each peer's buffer in a long-lived one would make work for the
        // garbage collector.
        DeliveryEncoder delivery = new DeliveryEncoder()
                .wrapAndApplyHeader(buffer, MessageFrames.offset(peer, message), new MessageHeaderEncoder());
        delivery.consumer(fields.consumer())
                .deliveryCount(deliveryCount)
                .deliveryId(fields.deliveryId())
                .messageNumber(fields.messageNumber())
                .checksum(message.checksum());
        buffer.putByte(delivery.offset() + DeliveryEncoder.flagsEncodingOffset(), flags);
        MessageFrames.end(peer, buffer, OVERHEAD, fields.messageNumber(), message);
        frame = peer.lastFrame();
    }
}
