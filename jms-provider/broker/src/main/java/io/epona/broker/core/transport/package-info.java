/**
 * Connects the core to the network: the event loop and its sockets. Entry type: {@link
 * io.epona.broker.core.transport.BrokerTransport}. This is the only broker package that depends on Netty.
 */
package io.epona.broker.core.transport;
