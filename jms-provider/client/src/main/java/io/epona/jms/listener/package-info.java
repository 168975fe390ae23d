/**
 * Invokes the application's message, completion and exception listeners: on a small thread pool that all sessions of
 * the process share, and one at a time per session. Not public API.
 */
package io.epona.jms.listener;
