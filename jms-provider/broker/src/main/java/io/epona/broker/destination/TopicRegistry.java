package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The registry of topics, including the wildcard topics that have been subscribed to. */
final class TopicRegistry {
    private final Map<String, Topic> byName = new HashMap<>();
    private final Set<Topic> plain = new LinkedHashSet<>();
    private final Set<Topic> patterns = new LinkedHashSet<>();

    /** Null if there is none. */
    Topic get(String name) {
        return byName.get(name);
    }

    Collection<Topic> all() {
        return byName.values();
    }

    void add(Topic topic) {
        byName.put(topic.name(), topic);
        if (topic.isPattern()) {
            patterns.add(topic);
            plain.forEach(topic::extendTo);
        } else {
            plain.add(topic);
            patterns.forEach(pattern -> pattern.extendTo(topic));
        }
    }

    /** Removes a topic without direct subscriptions. Matching wildcard subscriptions remain. */
    void remove(Topic topic) {
        byName.remove(topic.name(), topic);
        plain.remove(topic);
        patterns.remove(topic);
        patterns.forEach(pattern -> pattern.leave(topic));
    }

    /** Rejects a durable subscription that would exceed the limit, also for a topic that is created later. */
    void checkRoom(Topic topic) throws RequestRejectedException {
        if (topic.isFull() || topic.isPattern() && arePatternsFull(topic)) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "topic has too many subscriptions: topic=" + topic.name() + " limit=" + Topic.MAX_SUBSCRIPTIONS);
        }
    }

    /** A new topic inherits the subscriptions of all matching wildcards, and these cannot be rejected then. */
    private boolean arePatternsFull(Topic pattern) {
        int total = 0;
        for (Topic each : patterns) {
            total += each.ownSubscriptions().size();
        }
        return total >= Topic.MAX_SUBSCRIPTIONS
                && patterns.stream()
                                .filter(pattern::overlaps)
                                .flatMap(each -> each.ownSubscriptions().stream())
                                .filter(MessageQueue::isDurable)
                                .count()
                        >= Topic.MAX_SUBSCRIPTIONS;
    }

    /** A copy of the topic's direct subscriptions, without matching wildcard subscriptions. */
    List<MessageQueue> ownSubscriptions(Topic topic) {
        return List.copyOf(topic.ownSubscriptions());
    }

    /** The subscriptions that receive messages sent to this name, whether or not the topic exists. */
    List<MessageQueue> subscriptions(String name) {
        Topic known = byName.get(name);
        if (known != null) {
            return known.subscriptions();
        }
        List<MessageQueue> found = new ArrayList<>();
        for (Topic pattern : patterns) {
            if (pattern.matches(name)) {
                found.addAll(pattern.subscriptions());
            }
        }
        return found;
    }
}
