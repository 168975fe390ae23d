package io.epona.broker.destination;

import io.epona.broker.message.collections.IdentitySearch;
import io.epona.broker.message.match.SelectorIndex;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The subscriptions of one topic or wildcard, with their filters and the index of their selectors. Event loop only. */
final class SubscriptionSet {
    private final List<MessageQueue> queues = new ArrayList<>(0);

    /** Has no entry for a subscription that matches all messages. */
    private final Map<MessageQueue, SubscriptionFilter> filters = new HashMap<>();

    /** The index of all subscriptions. Null until several have filters. */
    private SelectorIndex<MessageQueue> index;

    private int durableCount;
    private int withheldCount;

    void add(MessageQueue subscription, SubscriptionFilter filter) {
        queues.add(subscription);
        durableCount += subscription.isDurable() ? 1 : 0;
        putFilter(subscription, filter);
        if (index != null) {
            index.add(subscription, keysOf(subscription));
        } else if (filters.size() > 1) {
            index = new SelectorIndex<>();
            queues.forEach(each -> index.add(each, keysOf(each)));
        }
    }

    void remove(MessageQueue subscription) {
        if (IdentitySearch.remove(queues, subscription)) {
            durableCount -= subscription.isDurable() ? 1 : 0;
        }
        putFilter(subscription, SubscriptionFilter.ALL);
        if (filters.isEmpty()) {
            index = null;
        } else if (index != null) {
            index.remove(subscription);
        }
    }

    void replaceFilter(MessageQueue subscription, SubscriptionFilter filter) {
        putFilter(subscription, filter);
        if (index != null && index.remove(subscription)) {
            index.add(subscription, keysOf(subscription));
        }
    }

    private void putFilter(MessageQueue subscription, SubscriptionFilter filter) {
        SubscriptionFilter former = filter.isAll() ? filters.remove(subscription) : filters.put(subscription, filter);
        withheldCount += (filter == SubscriptionFilter.LATER ? 1 : 0) - (former == SubscriptionFilter.LATER ? 1 : 0);
    }

    SubscriptionFilter filterOf(MessageQueue subscription) {
        return filters.getOrDefault(subscription, SubscriptionFilter.ALL);
    }

    private int[] keysOf(MessageQueue subscription) {
        return index.chooseKeys(filterOf(subscription).selector());
    }

    /** A live view. */
    List<MessageQueue> queues() {
        return queues;
    }

    /** Appends the subscriptions whose filters admit a message to a list. */
    void select(StoredMessage message, SendingConnectionIdentity sender, List<MessageQueue> selected) {
        List<MessageQueue> candidates = candidates(message);
        for (int i = 0; i < candidates.size(); i++) {
            if (filterOf(candidates.get(i)).admits(message, sender)) {
                selected.add(candidates.get(i));
            }
        }
    }

    /** The subscriptions whose filters may admit a message. Valid until the next call. */
    List<MessageQueue> candidates(StoredMessage message) {
        boolean hasKeys = index != null
                && index.fieldCount() > 0
                && index.messageKeys().read(message.buffer(), message.offset(), message.length());
        return hasKeys ? index.candidates() : queues;
    }

    boolean isSelective() {
        return !filters.isEmpty();
    }

    /** Whether a subscription has the filter {@link SubscriptionFilter#LATER}. */
    boolean hasWithheld() {
        return withheldCount > 0;
    }

    int durableCount() {
        return durableCount;
    }

    /** An upper bound of the number of subscriptions that admit one message. */
    int maxFanOut() {
        return index == null ? queues.size() : index.maxMatches();
    }

    long indexBytes() {
        return index == null ? 0 : index.heapBytes();
    }
}
