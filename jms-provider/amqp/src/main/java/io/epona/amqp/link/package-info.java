/**
 * AMQP's sessions, links and transactions, which are mapped onto sessions, consumers and transactions of the core.
 * Start with {@link io.epona.amqp.link.AmqpSessions}. Event loop only.
 */
package io.epona.amqp.link;
