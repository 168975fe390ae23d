/**
 * Subsystem: the broker's side of JMS connections, sessions and consumers. Event loop only.
 *
 * <p>Requests arrive as plain values, decoded by {@code io.epona.broker.core.inbound}, and responses leave through
 * {@code outbound}. Start at {@link io.epona.broker.session.BrokerSession}; to follow a send, at
 * {@link io.epona.broker.session.SendPipeline}. {@code SendAdmission} has the rules that accept or reject it.
 */
package io.epona.broker.session;
