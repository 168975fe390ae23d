/**
 * What all components of a session share: its lock, its phase on the current link, the frame writer and the pending
 * requests. Not public API.
 *
 * <p>Start with {@link io.epona.jms.session.SessionLock}.
 */
package io.epona.jms.session;
