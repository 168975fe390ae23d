/**
 * A gateway's client of the broker's core: it speaks Epona's frames over an in-JVM link, and never resumes. Start with
 * {@link io.epona.gateway.core.CoreConnection}.
 *
 * <p>Everything here is confined to the gateway's event loop, and nothing blocks. A callback may run before the method
 * that took it returns, and none runs after the connection has ended.
 */
package io.epona.gateway.core;
