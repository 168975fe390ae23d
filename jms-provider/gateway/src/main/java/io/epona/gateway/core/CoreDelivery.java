package io.epona.gateway.core;

import io.epona.protocol.message.FixedFields;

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
        return FixedFields.expirationMs(message);
    }
}
