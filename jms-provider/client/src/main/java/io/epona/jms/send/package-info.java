/**
 * The send path of a session: credit, local transactions, and the log of sends to replay after a reconnect. Not public
 * API.
 *
 * <p>Start with {@link io.epona.jms.send.SendFlowControlWindow}.
 */
package io.epona.jms.send;
