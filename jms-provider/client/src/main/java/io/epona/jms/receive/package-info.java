/** The receive path of a session: consumers, prefetch, flow control credit and acknowledgements. Not public API. */
package io.epona.jms.receive;
