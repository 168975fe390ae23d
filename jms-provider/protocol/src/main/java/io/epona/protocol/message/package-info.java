/**
 * The codec of a message: the bytes that a producer encodes once, and that the broker stores and delivers.
 *
 * <p>Start with {@link io.epona.protocol.message.EncodedMessage}, which reads them.
 */
package io.epona.protocol.message;
