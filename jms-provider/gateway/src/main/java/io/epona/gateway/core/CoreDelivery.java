package io.epona.gateway.core;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.MessageDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A message for a client.
 *
 * @param id increases per consumer
 * @param deliveryCount 1 for the first delivery
 * @param message an encoded {@code Message}, decompressed
 */
public record CoreDelivery(long id, int deliveryCount, byte[] message) {
    /** When the message expires; 0 for never. */
    public long expirationMs() {
        return ByteBuffer.wrap(message)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getLong(Protocol.HEADER_LENGTH + MessageDecoder.expirationMsEncodingOffset());
    }
}
