/**
 * Subsystem: assembly and network. {@link io.epona.broker.core.BrokerCore} drives the other subsystems, and
 * {@code DutyCycle} defines their order of work.
 *
 * <p>{@code transport} runs the core on the event loop and its sockets, and {@code inbound} decodes what clients send.
 * The core reaches the network only through {@link io.epona.broker.session.outbound.ClientSocket} and
 * {@link io.epona.broker.runtime.BrokerEventLoop}.
 */
package io.epona.broker.core;
