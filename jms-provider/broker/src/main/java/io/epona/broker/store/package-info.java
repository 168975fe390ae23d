/**
 * The broker's storage layer: encoding of effects for the journal, in-memory messages, and producer sequences. Confined
 * to the broker's event loop.
 */
package io.epona.broker.store;
