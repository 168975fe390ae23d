/**
 * The broker's side of JMS connections, sessions and consumers, and the requests of clients.
 *
 * <p>Requests arrive as plain values, decoded by {@code io.epona.broker.inbound}. To follow a send, start at
 * {@link io.epona.broker.session.BrokerSendPipeline}.
 */
package io.epona.broker.session;
