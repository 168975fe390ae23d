package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.selector.MessageSelector;

/**
 * The queue that a consumer reads.
 *
 * @param subscription the non-durable subscription that owns the queue; null otherwise
 * @param selector the selector of the consumer or of its subscription; null for all messages
 * @param filter applies a queue consumer's selector; null otherwise, since a subscription filters on arrival
 */
record ConsumerSource(
        MessageQueue queue, NonDurableSubscription subscription, MessageSelector selector, QueueEntryFilter filter) {
    static ConsumerSource of(NonDurableSubscription subscription) {
        return new ConsumerSource(
                subscription.queue(), subscription, subscription.definition().selector(), null);
    }
}
