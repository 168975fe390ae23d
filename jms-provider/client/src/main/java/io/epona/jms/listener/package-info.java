/**
 * Invokes the application's message, completion and exception listeners: on a small thread pool that all sessions of
 * the process share, and one at a time per session. Not public API.
 *
 * <p>Start with {@link io.epona.jms.listener.MessageListenerDispatcher}.
 */
package io.epona.jms.listener;
