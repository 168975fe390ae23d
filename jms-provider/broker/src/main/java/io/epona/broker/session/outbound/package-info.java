/**
 * The way out to a client: its socket, the encoding of frames, and the responses that wait for an fsync. Start at
 * {@link io.epona.broker.session.outbound.BrokerFrameEncoder}. Event loop only.
 */
package io.epona.broker.session.outbound;
