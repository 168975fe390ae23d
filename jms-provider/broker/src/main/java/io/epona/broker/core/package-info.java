/**
 * Assembles and drives the broker: {@link io.epona.broker.core.BrokerCore} builds the components, and {@code DutyCycle}
 * defines the order of work. The core reaches the network only through {@link io.epona.broker.runtime.ClientSocket} and {@link
 * io.epona.broker.runtime.BrokerEventLoop}.
 */
package io.epona.broker.core;
