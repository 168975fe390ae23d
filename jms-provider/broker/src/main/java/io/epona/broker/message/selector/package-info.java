/**
 * Message selectors as defined in section 3.8 of the Jakarta Messaging specification, parsed once and evaluated on
 * encoded messages. Start at {@link io.epona.broker.message.selector.MessageSelector}. A selector is confined to the
 * broker's event loop. The package is independent of dispatch and clients.
 */
package io.epona.broker.message.selector;
