/**
 * The parts that all components of a session share: its lock, its state on the link, the frame writer and the pending
 * requests. Not public API.
 *
 * <p>Start with {@link io.epona.jms.session.SessionLink}.
 */
package io.epona.jms.session;
