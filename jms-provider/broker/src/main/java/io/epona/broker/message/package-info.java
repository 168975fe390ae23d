/**
 * Subsystem: messages and queues in memory. It knows nothing of the journal, the clients or the destinations' names.
 *
 * <p>Messages stay encoded, and {@link io.epona.protocol.message.EncodedMessage} reads the fields that the broker
 * needs, wherever they are stored. {@code queue} orders messages and dispatches them to consumers, {@code selector}
 * filters them, {@code match} indexes them for selectors, and {@code collections} has the data structures.
 */
package io.epona.broker.message;
