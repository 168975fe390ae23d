/**
 * The codec of a message: the bytes that a producer encodes once, and that the broker stores and delivers. Client,
 * broker, gateways and tools all use it, and nothing else knows the layout.
 *
 * <p>{@link io.epona.protocol.message.EncodedMessage} reads a message, and
 * {@link io.epona.protocol.message.ValueReader} its properties or a map or stream body. Neither trusts its input.
 * {@link io.epona.protocol.message.MessageWriter} writes all of these, and enforces the limits of the fields.
 */
package io.epona.protocol.message;
