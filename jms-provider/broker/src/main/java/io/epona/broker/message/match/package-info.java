/**
 * Matches messages with selectors without evaluating every pair. A <em>key</em> is the hash of a field and its value.
 * {@link io.epona.broker.message.match.SelectorIndex} finds the selectors that require one of a message's keys, and
 * {@link io.epona.broker.message.match.MessageKeyIndex} the messages that have one of a selector's keys. Both return
 * only candidates, on which the selector is then evaluated. Event loop only.
 */
package io.epona.broker.message.match;
