package io.epona.gateway.core;

/**
 * A message for a client.
 *
 * @param id increases per consumer
 * @param deliveryCount 1 for the first delivery
 * @param message an encoded {@code Message}, decompressed
 */
public record CoreDelivery(long id, int deliveryCount, byte[] message) {}
