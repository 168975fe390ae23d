package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.wire.DestinationKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists destinations and subscriptions in pages, ordered by kind and name. No state is kept between pages, so a
 * destination created or deleted meanwhile may or may not appear. Event loop only.
 */
public final class DestinationLister {
    /** The maximum number of rows per page. */
    static final int MAX_ROWS = 1_000;

    private static final Comparator<Row> ORDER =
            Comparator.comparing(Row::kind).thenComparing(Row::clientId).thenComparing(Row::name);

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
    List<Row> destinations(Query query, Predicate<Row> isShown) {
        Row after = row(query.afterKind(), query.afterName(), "");
        NamePattern pattern = query.pattern().isEmpty() ? null : NamePattern.of(query.pattern());
        Stream<Row> queues = query.kind() == DestinationKind.TOPIC
                ? Stream.empty()
                : destinations.queues().stream().map(queue -> row(DestinationKind.QUEUE, queue.name(), ""));
        Stream<Row> topics = query.kind() == DestinationKind.QUEUE
                ? Stream.empty()
                : destinations.topics().stream().map(topic -> row(DestinationKind.TOPIC, topic.name(), ""));
        Stream<Row> wanted = Stream.concat(queues, topics)
                .filter(row -> ORDER.compare(row, after) > 0)
                .filter(row -> pattern == null || pattern.matches(row.name()));
        return first(wanted, query.limit(), isShown).stream().map(this::counted).toList();
    }

    private static Row row(DestinationKind kind, String name, String clientId) {
        return new Row(kind, name, clientId, null, 0, DestinationProperties.NONE);
    }

    private Row counted(Row row) {
        DestinationProperties properties = destinations.properties(row.name(), row.kind() == DestinationKind.TOPIC);
        if (row.kind() == DestinationKind.QUEUE) {
            return new Row(row.kind(), row.name(), "", Counts.of(destinations.findQueue(row.name())), 0, properties);
        }
        List<MessageQueue> subscriptions = destinations.findTopic(row.name()).subscriptions();
        Counts sum = subscriptions.stream().map(Counts::of).reduce(new Counts(0, 0, 0, 0, 0), Counts::plus);
        return new Row(row.kind(), row.name(), "", sum, subscriptions.size(), properties);
    }

    /** Returns a page of a topic's durable subscriptions, with one more row than the limit if there is a next page. */
    List<Row> subscriptions(Topic topic, int limit, SubscriptionKey after) {
        Row afterRow = row(DestinationKind.NONE, after.name(), after.clientId());
        Stream<Row> wanted = destinations.subscriptions().stream()
                .filter(subscription -> subscription.topic() == topic)
                .map(subscription -> new Row(
                        DestinationKind.NONE,
                        subscription.key().name(),
                        subscription.key().clientId(),
                        Counts.of(subscription.queue()),
                        0,
                        DestinationProperties.NONE))
                .filter(row -> ORDER.compare(row, afterRow) > 0);
        return first(wanted, limit, row -> true);
    }

    /** Selects the first rows without sorting all of them, since there may be very many. */
    private static List<Row> first(Stream<Row> rows, int limit, Predicate<Row> isShown) {
        int count = Math.min(MAX_ROWS, Math.max(1, limit)) + 1;
        PriorityQueue<Row> best = new PriorityQueue<>(ORDER.reversed());
        rows.forEach(row -> {
            boolean isFull = best.size() == count;
            if ((!isFull || ORDER.compare(row, best.peek()) < 0) && isShown.test(row)) {
                if (isFull) {
                    best.poll();
                }
                best.add(row);
            }
        });
        List<Row> sorted = new ArrayList<>(best);
        sorted.sort(ORDER);
        return sorted;
    }
}
