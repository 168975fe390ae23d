package io.epona.amqp.frame;

import java.nio.ByteBuffer;

/**
 * A received frame.
 *
 * @param length of the whole frame
 * @param body the performative; null for a heartbeat
 * @param payload what follows the performative; valid only until any connection of the gateway reads its next frame
 */
public record Frame(int channel, int length, Object body, ByteBuffer payload) {}
