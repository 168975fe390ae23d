/**
 * The broker's side of JMS connections, sessions and consumers, and the requests of clients.
 *
 * <p>{@code PeerHandler}, {@code ClientRequests} and {@code BranchRequestDecoder} decode the wire protocol and pass
 * plain values to the session logic. To follow a send, start at {@code SendPipeline}.
 */
package io.epona.broker.session;
