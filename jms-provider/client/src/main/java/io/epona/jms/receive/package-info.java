/**
 * The receive path of a session: consumers, prefetch, flow control credit and acknowledgements. Not public API.
 *
 * <p>Start with {@link io.epona.jms.receive.SessionReceiver}. {@code FetchEvent} is the table of a consumer's
 * fetch states, and {@code ReturnCause} that of the returns of prefetched messages.
 */
package io.epona.jms.receive;
