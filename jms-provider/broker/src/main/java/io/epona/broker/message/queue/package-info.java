/**
 * The in-memory state of each JMS queue and subscription, and dispatch to its consumers. Start at
 * {@link io.epona.broker.message.queue.MessageQueue}. Confined to the broker's event loop, and independent of the
 * journal, the wire protocol and the clients.
 */
package io.epona.broker.message.queue;
