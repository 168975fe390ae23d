/**
 * The STOMP gateway, which translates a client's frames into requests to the core. Start with {@code StompConnection}.
 * Everything is confined to the gateway's event loop.
 */
package io.epona.stomp;
