/**
 * What every subsystem may use: the event loop, the core's settings, and the exceptions that reject a request. Start at
 * {@link io.epona.broker.runtime.BrokerEventLoop}. Event loop only, except for the immutable types.
 */
package io.epona.broker.runtime;
