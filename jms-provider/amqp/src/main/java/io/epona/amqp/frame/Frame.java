package io.epona.amqp.frame;

/**
 * A received frame.
 *
 * @param body the performative; null for a heartbeat
 * @param bytes the whole frame, whose payload starts at {@code payloadOffset}
 */
public record Frame(int channel, Object body, byte[] bytes, int payloadOffset) {}
