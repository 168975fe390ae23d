package io.epona.broker.destination;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.queue.MessageQueue;
import io.epona.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The topics that there are, and the patterns that have been subscribed to, which are topics of a kind. */
final class Topics {
    private final Map<String, Topic> byName = new HashMap<>();
    private final List<Topic> plain = new ArrayList<>();
    private final List<Topic> patterns = new ArrayList<>();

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
            plain.forEach(topic::spreadTo);
        } else {
            plain.add(topic);
            patterns.forEach(pattern -> pattern.spreadTo(topic));
        }
    }

    /** A topic is gone, which nobody has subscribed to; subscriptions to patterns that it matches stay. */
    void remove(Topic topic) {
        byName.remove(topic.name(), topic);
        plain.remove(topic);
        patterns.remove(topic);
        patterns.forEach(pattern -> pattern.leave(topic));
    }

    /** Rejects one durable subscription too many, also for a topic that is created later. */
    void checkRoom(Topic topic) throws RefusedException {
        if (topic.isFull() || topic.isPattern() && arePatternsFull(topic)) {
            throw new RefusedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "topic has too many subscriptions: topic=" + topic.name() + " limit=" + Topic.MAX_SUBSCRIPTIONS);
        }
    }

    /** A new topic gets the subscriptions of all patterns that match it, and nothing can be rejected then. */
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

    /** The subscriptions to a topic, without those to patterns that it matches. */
    List<MessageQueue> ownSubscriptions(Topic topic) {
        return List.copyOf(topic.ownSubscriptions());
    }

    /** The subscriptions that get what is sent to this name, whether there is a topic of the name or not. */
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
