/**
 * The foundations that all parts of the core share: the event loop, client sockets, pending confirmations, resource
 * budgets and the exceptions that reject requests. Event loop only, like the rest of the core.
 */
package io.epona.broker.runtime;
