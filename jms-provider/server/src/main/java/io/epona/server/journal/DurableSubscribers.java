package io.epona.server.journal;

import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.message.EncodedMessage;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.DurableSubscriptionDefinition;
import io.epona.tools.transfer.ImportedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells which durable subscriptions of a broker receive a published message. Add all of them before the first query.
 */
final class DurableSubscribers {
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final Map<DestinationUri, List<Subscriber>> byTopic = new HashMap<>();

    /** @param selector null for all messages */
    private record Subscriber(SubscriptionKey key, NamePattern topic, MessageSelector selector) {}

    /** Those that the broker has once the imported definitions are applied. */
    static DurableSubscribers of(BrokerDefinitions current, BrokerDefinitions imported) {
        Map<SubscriptionKey, DurableSubscriptionDefinition> all = new HashMap<>(current.subscriptions());
        all.putAll(imported.subscriptions());
        DurableSubscribers subscribers = new DurableSubscribers();
        all.forEach((key, each) -> subscribers.add(key, each.topic().name(), each.selector()));
        return subscribers;
    }

    /** @param topic may be a wildcard */
    void add(SubscriptionKey key, String topic, String selector) {
        subscribers.add(new Subscriber(key, NamePattern.of(topic), SelectorTextParser.restore(selector)));
    }

    Set<SubscriptionKey> receivers(ImportedMessage message) {
        EncodedMessage headers = message.headers();
        return byTopic
                .computeIfAbsent(
                        DestinationUri.of(headers),
                        topic -> subscribers.stream()
                                .filter(each -> each.topic().matches(topic.name()))
                                .toList())
                .stream()
                .filter(each -> each.selector() == null
                        || each.selector().matches(headers.buffer(), 0, message.encoded().length))
                .map(Subscriber::key)
                .collect(Collectors.toSet());
    }
}
