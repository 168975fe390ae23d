/**
 * Subsystem: messages and queues in memory. It knows nothing of the journal, the clients or the destinations' names.
 *
 * <p>This package decodes the fields of a message that the broker needs, wherever the message is stored; start at
 * {@link io.epona.broker.message.EncodedMessage}. {@code queue} orders messages and dispatches them to consumers,
 * {@code selector} filters them, and {@code collections} has the data structures for both.
 */
package io.epona.broker.message;
