/**
 * The receive path of a session: consumers, prefetch, flow control credit and acknowledgements. Not public API.
 *
 * <p>Start with {@link io.epona.jms.receive.SessionReceiver}.
 */
package io.epona.jms.receive;
