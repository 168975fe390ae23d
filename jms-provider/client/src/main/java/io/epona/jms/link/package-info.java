/**
 * The client side of the wire protocol: connections that reconnect transparently, and their sessions. Messages are
 * opaque bytes here. Entry type: {@link io.epona.jms.link.ResumableConnection}. Frames are read on one event loop that
 * all connections of the process share; a session's state is guarded by its {@link io.epona.jms.session.SessionLock}.
 * Not public API.
 *
 * <p>Start with {@link io.epona.jms.link.ResumableConnection} and {@link io.epona.jms.link.ClientSession}.
 */
package io.epona.jms.link;
