package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.pattern.NameTable;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The registry of topics, including the wildcard topics that have been subscribed to. */
final class TopicRegistry {
    private final NameTable<Topic> byName = new NameTable<>();
    private final WildcardIndex wildcards = new WildcardIndex();

    /** Null if there is none. */
    Topic get(String name) {
        return byName.get(name);
    }

    Collection<Topic> all() {
        return byName.values();
    }

    /** See {@link NameTable#matching(String, String)}. */
    Stream<Topic> matching(String pattern, String after) {
        return byName.matching(pattern, after);
    }

    Topic add(int number, String name) {
        Topic topic = new Topic(number, name, wildcards);
        byName.put(name, topic);
        if (topic.isPattern()) {
            wildcards.add(topic);
        }
        return topic;
    }

    /** Removes a topic without direct subscriptions. Matching wildcard subscriptions remain. */
    void remove(Topic topic) {
        byName.remove(topic.name(), topic);
        if (topic.isPattern()) {
            wildcards.remove(topic);
        }
    }

    /**
     * Rejects a durable subscription that would exceed the limit, also for a topic that is created later.
     *
     * @param durableCount the number of durable subscriptions of all topics
     */
    void checkRoom(Topic topic, int durableCount) throws RequestRejectedException {
        if (durableCount >= Topic.MAX_SUBSCRIPTIONS
                && (byName.matching(topic.name()).anyMatch(TopicRegistry::isFull)
                        || topic.isPattern() && areWildcardsFull(NamePattern.of(topic.name())))) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "topic has too many subscriptions: topic=" + topic.name() + " limit=" + Topic.MAX_SUBSCRIPTIONS);
        }
    }

    private static boolean isFull(Topic topic) {
        return topic.matching().durableCount() >= Topic.MAX_SUBSCRIPTIONS;
    }

    /** A new topic has the subscriptions of all matching wildcards, and these cannot be rejected then. */
    private boolean areWildcardsFull(NamePattern pattern) {
        return wildcards.durableCount() >= Topic.MAX_SUBSCRIPTIONS
                && wildcards.all().stream()
                                .filter(each -> pattern.overlaps(each.name()))
                                .mapToInt(each -> each.own().durableCount())
                                .sum()
                        >= Topic.MAX_SUBSCRIPTIONS;
    }

    /**
     * The subscriptions that receive messages sent to this name, whether or not the topic exists. Valid until a
     * subscription is added or removed.
     */
    List<MessageQueue> subscriptions(String name) {
        return matching(name).queues();
    }

    /** Like {@link #subscriptions}, but may leave out those whose selectors do not match a message. */
    List<MessageQueue> candidates(String name, StoredMessage message) {
        MatchingSubscriptions matching = matching(name);
        return matching.maxFanOut() < matching.size() ? matching.candidates(message) : matching.queues();
    }

    private MatchingSubscriptions matching(String name) {
        Topic known = byName.get(name);
        return known != null ? known.matching() : MatchingSubscriptions.of(null, wildcards.matching(name));
    }
}
