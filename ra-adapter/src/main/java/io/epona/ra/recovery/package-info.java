/**
 * XA recovery: the connections on which a server resolves in-doubt transactions, and the XA resources under which it
 * logs the branches of message-driven beans. Not public API.
 *
 * <p>Start with {@link io.epona.ra.recovery.XaRecoveryConnections} and
 * {@link io.epona.ra.recovery.MdbXaResourceFactory}.
 */
package io.epona.ra.recovery;
