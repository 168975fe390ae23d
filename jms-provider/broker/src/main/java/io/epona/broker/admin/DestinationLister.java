package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.DestinationProperties;
import io.epona.protocol.Wildcards;
import io.epona.protocol.wire.DestinationKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Lists destinations and subscriptions in pages, ordered by kind and name. No state is kept between pages, so a
 * destination created or deleted meanwhile may or may not appear. Event loop only.
 */
public final class DestinationLister {
    /** The maximum number of rows per page. */
    static final int MAX_ROWS = 1_000;

    private static final Comparator<SubscriptionKey> KEY_ORDER =
            Comparator.comparing(SubscriptionKey::clientId).thenComparing(SubscriptionKey::name);

    private final DestinationRegistry destinations;

    DestinationLister(DestinationRegistry destinations) {
        this.destinations = destinations;
    }

    /**
     * Selects the destinations to list.
     *
     * @param kind the kind to list; NONE for all
     * @param afterKind the kind of the previous page's last row; NONE for the first page
     * @param pattern a name pattern; empty for all
     */
    public record Query(DestinationKind kind, DestinationKind afterKind, int limit, String afterName, String pattern) {}

    /** One row. A topic's counts are the sums over its subscriptions. */
    record Row(
            DestinationKind kind,
            String name,
            String clientId,
            Counts counts,
            int subscriptions,
            DestinationProperties properties) {}

    /** The message and consumer counts of a row. */
    record Counts(long messages, long inFlight, long delayed, long bytes, long consumers) {
        static Counts of(MessageQueue queue) {
            return new Counts(
                    queue.messageCount(),
                    queue.lockedCount(),
                    queue.delayedCount(),
                    queue.byteCount(),
                    queue.consumerCount());
        }

        /** The sums over its own subscriptions. */
        static Counts of(Topic topic) {
            return topic.ownSubscriptions().stream().map(Counts::of).reduce(new Counts(0, 0, 0, 0, 0), Counts::plus);
        }

        Counts plus(Counts other) {
            return new Counts(
                    messages + other.messages,
                    inFlight + other.inFlight,
                    delayed + other.delayed,
                    bytes + other.bytes,
                    consumers + other.consumers);
        }
    }

    /**
     * Returns a page, with one more row than the limit if there is a next page.
     *
     * @param isShown filters by kind and name; evaluated only for candidates for this page
     */
    List<Row> destinations(Query query, BiPredicate<DestinationKind, String> isShown) {
        List<Row> rows = new ArrayList<>();
        Map<Topic, Counts> wildcardCounts = new HashMap<>();
        int count = rowCount(query.limit());
        for (DestinationKind kind : List.of(DestinationKind.QUEUE, DestinationKind.TOPIC)) {
            names(query, kind)
                    .filter(name -> isShown.test(kind, name))
                    .limit(count - rows.size())
                    .forEach(name ->
                            rows.add(kind == DestinationKind.QUEUE ? queueRow(name) : topicRow(name, wildcardCounts)));
        }
        return rows;
    }

    /** The names of one kind that a query asks for, in their order. */
    private Stream<String> names(Query query, DestinationKind kind) {
        DestinationKind other = kind == DestinationKind.QUEUE ? DestinationKind.TOPIC : DestinationKind.QUEUE;
        if (query.kind() == other || kind.compareTo(query.afterKind()) < 0) {
            return Stream.empty();
        }
        String pattern = query.pattern().isEmpty() ? Wildcards.ANY_WORDS : query.pattern();
        String after = kind == query.afterKind() ? query.afterName() : "";
        return kind == DestinationKind.QUEUE
                ? destinations.queuesMatching(pattern, after).map(MessageQueue::name)
                : destinations.topicsMatching(pattern, after).map(Topic::name);
    }

    private Row queueRow(String name) {
        Counts counts = Counts.of(destinations.findQueue(name));
        return new Row(DestinationKind.QUEUE, name, "", counts, 0, destinations.properties(name, false));
    }

    /** @param wildcardCounts the sums over each wildcard's subscriptions, which many rows may share */
    private Row topicRow(String name, Map<Topic, Counts> wildcardCounts) {
        Topic topic = destinations.findTopic(name);
        Counts counts = Counts.of(topic);
        int subscriptions = topic.ownSubscriptions().size();
        for (Topic wildcard : topic.wildcards()) {
            counts = counts.plus(wildcardCounts.computeIfAbsent(wildcard, Counts::of));
            subscriptions += wildcard.ownSubscriptions().size();
        }
        return new Row(DestinationKind.TOPIC, name, "", counts, subscriptions, destinations.properties(name, true));
    }

    /** Returns a page of a topic's durable subscriptions, with one more row than the limit if there is a next page. */
    List<Row> subscriptions(Topic topic, int limit, SubscriptionKey after) {
        return destinations.subscriptionsOf(topic).stream()
                .filter(subscription -> KEY_ORDER.compare(subscription.key(), after) > 0)
                .sorted(Comparator.comparing(DurableSubscription::key, KEY_ORDER))
                .limit(rowCount(limit))
                .map(subscription -> new Row(
                        DestinationKind.NONE,
                        subscription.key().name(),
                        subscription.key().clientId(),
                        Counts.of(subscription.queue()),
                        0,
                        DestinationProperties.NONE))
                .toList();
    }

    private static int rowCount(int limit) {
        return Math.min(MAX_ROWS, Math.max(1, limit)) + 1;
    }
}
