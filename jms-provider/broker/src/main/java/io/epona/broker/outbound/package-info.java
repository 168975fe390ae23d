/**
 * Encodes the frames that the broker sends to clients. Session logic passes plain values to
 * {@link io.epona.broker.outbound.BrokerFrameEncoder}, and knows no wire codec. Event loop only.
 */
package io.epona.broker.outbound;
