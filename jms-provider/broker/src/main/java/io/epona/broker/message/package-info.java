/**
 * Decodes the message fields that the broker needs, independently of where the message is stored. Start at {@link
 * io.epona.broker.message.EncodedMessage}.
 */
package io.epona.broker.message;
