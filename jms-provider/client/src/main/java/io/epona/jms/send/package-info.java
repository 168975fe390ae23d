/**
 * The send path of a session: credit, local transactions, and the log of sends to replay after a reconnect. Not public
 * API.
 */
package io.epona.jms.send;
