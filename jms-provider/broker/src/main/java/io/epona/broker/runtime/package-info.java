/**
 * The basics that the broker's subsystems share: the event loop, the core's settings, and the exceptions that reject a
 * request. Start at {@link io.epona.broker.runtime.BrokerEventLoop}. The subpackage {@code report} is the framework for
 * monitoring reports. Event loop only, except for the immutable types.
 */
package io.epona.broker.runtime;
