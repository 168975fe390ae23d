package io.epona.broker.destination.policy;

import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.message.selector.SelectorSyntaxException;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Route;
import io.epona.broker.settings.pattern.PatternTree;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The routes of all destinations, with their selectors parsed. Event loop only. */
public final class RouteTable {
    private final Map<QueueName, List<Entry>> bySource = new LinkedHashMap<>();
    private final PatternTree<QueueName> wildcardSources = new PatternTree<>();
    private final PatternTree<Entry> queueTargets = new PatternTree<>();
    private final PatternTree<Entry> topicTargets = new PatternTree<>();
    private long version;

    /**
     * A route of a destination.
     *
     * @param source a queue, a topic, or a wildcard topic
     * @param selector null for all messages
     */
    public record Entry(QueueName source, String key, Route route, MessageSelector selector) {
        DestinationSet sources() {
            return new DestinationSet(source.destination(), !source.isTopic(), isWildcard(source));
        }

        /** The destinations that the route can send to. */
        List<DestinationSet> targets() {
            return route.targets().stream()
                    .map(target -> {
                        String name = target.nameFor(source.destination());
                        return new DestinationSet(name, target.isQueue(), NamePattern.isPattern(name));
                    })
                    .toList();
        }

        /** The heap that the route takes. */
        public long estimatedSize() {
            return ObjectSizeEstimates.ROUTE
                    + ObjectSizeEstimates.ofName(route.toString())
                    + MessageSelector.heapBytesOf(selector)
                    + route.targets().stream()
                            .mapToLong(target -> ObjectSizeEstimates.ofWords(target.nameFor(source.destination())))
                            .sum();
        }

        @Override
        public String toString() {
            return source.uri() + " " + key;
        }
    }

    private static boolean isWildcard(QueueName source) {
        return source.isTopic() && NamePattern.isPattern(source.destination());
    }

    /**
     * Parses the routes among a destination's properties.
     *
     * @throws IllegalArgumentException if one is invalid
     */
    public static List<Entry> parse(String name, boolean isTopic, DestinationProperties properties) {
        QueueName source = isTopic ? QueueName.ofTopic(name) : QueueName.ofQueue(name);
        List<Entry> entries = new ArrayList<>();
        properties.routes().forEach((key, route) -> entries.add(parse(source, key, route)));
        return entries;
    }

    private static Entry parse(QueueName source, String key, Route route) {
        if (!source.isTopic() && route.targets().stream().anyMatch(Route.Target::isTemplate)) {
            throw new IllegalArgumentException("only a topic's route can use {name}: key=" + key);
        }
        try {
            return new Entry(
                    source, key, route, route.selector().isEmpty() ? null : MessageSelector.parse(route.selector()));
        } catch (SelectorSyntaxException e) {
            throw new IllegalArgumentException(e.getMessage() + " key=" + key, e);
        }
    }

    /**
     * Returns a new entry only if the table lacks this route, so that no selector is in the heap twice.
     *
     * @throws IllegalArgumentException if the route is invalid
     */
    public Entry findOrParse(QueueName source, String key, Route route) {
        return bySource.getOrDefault(source, List.of()).stream()
                .filter(entry -> entry.key().equals(key) && entry.route().equals(route))
                .findFirst()
                .orElseGet(() -> parse(source, key, route));
    }

    void set(QueueName source, DestinationProperties properties) {
        List<Entry> entries = new ArrayList<>();
        properties.routes().forEach((key, route) -> entries.add(findOrParse(source, key, route)));
        List<Entry> former = entries.isEmpty() ? bySource.remove(source) : bySource.put(source, entries);
        if (former == null && entries.isEmpty()) {
            return;
        } else if (former != null) {
            former.forEach(entry ->
                    entry.targets().forEach(set -> targetsOf(set.isQueue()).remove(set.name(), entry)));
        }
        entries.forEach(entry ->
                entry.targets().forEach(set -> targetsOf(set.isQueue()).add(set.name(), entry)));
        if (isWildcard(source) && former == null) {
            wildcardSources.add(source.destination(), source);
        } else if (isWildcard(source) && entries.isEmpty()) {
            wildcardSources.remove(source.destination(), source);
        }
        version++;
    }

    private PatternTree<Entry> targetsOf(boolean areQueues) {
        return areQueues ? queueTargets : topicTargets;
    }

    /** Called when a queue is created or deleted, which may change what a wildcard target stands for. */
    public void onQueueChanged(String name) {
        if (queueTargets.matching(name).stream()
                .flatMap(entry -> entry.targets().stream())
                .anyMatch(set -> set.isPattern() && set.contains(name, true))) {
            version++;
        }
    }

    /** Whether a route may send to this destination. */
    public boolean isTarget(String name, boolean isQueue) {
        return !targetsOf(isQueue).matching(name).isEmpty();
    }

    /** The destinations and wildcard topics from which a chain of routes may lead to this destination. */
    public Set<QueueName> sourcesOf(String name, boolean isQueue) {
        Set<QueueName> sources = new LinkedHashSet<>();
        Deque<Entry> open = new ArrayDeque<>(targetsOf(isQueue).matching(name));
        while (!open.isEmpty()) {
            QueueName source = open.poll().source();
            if (sources.add(source)) {
                open.addAll(targetsOf(!source.isTopic()).matching(source.destination()));
            }
        }
        return sources;
    }

    /** Changes whenever the routes of a destination, or the queues that they stand for, may have changed. */
    public long version() {
        return version;
    }

    public boolean isEmpty() {
        return bySource.isEmpty();
    }

    public Stream<Entry> all() {
        return bySource.values().stream().flatMap(List::stream);
    }

    /** The routes of a destination: its own, and those of the wildcard topics that match it. */
    public List<Entry> of(String name, boolean isQueue) {
        QueueName own = isQueue ? QueueName.ofQueue(name) : QueueName.ofTopic(name);
        List<Entry> entries = new ArrayList<>(isWildcard(own) ? List.of() : bySource.getOrDefault(own, List.of()));
        if (!isQueue) {
            wildcardSources.matching(name).forEach(source -> entries.addAll(bySource.get(source)));
        }
        return entries;
    }

    /** Rejects routes, which are to replace those of their source, if a message could come back to it through them. */
    public void checkAcyclic(List<Entry> wanted) throws RequestRejectedException {
        // Each route that is reached, with the one that led to it; null for the wanted ones.
        Map<Entry, Entry> reachedFrom = new IdentityHashMap<>();
        wanted.forEach(entry -> reachedFrom.put(entry, null));
        Deque<Entry> open = new ArrayDeque<>(wanted);
        while (!open.isEmpty()) {
            Entry entry = open.poll();
            for (DestinationSet target : entry.targets()) {
                if (target.overlaps(wanted.getFirst().sources())) {
                    Deque<String> cycle = new ArrayDeque<>();
                    for (Entry step = entry; step != null; step = reachedFrom.get(step)) {
                        cycle.push(step.toString());
                    }
                    throw new RequestRejectedException(
                            ErrorCode.INVALID_PROPERTY, "routes would form a cycle: routes=" + cycle);
                }
                for (Entry next : target.isPattern()
                        ? all().filter(each -> target.overlaps(each.sources())).toList()
                        : of(target.name(), target.isQueue())) {
                    if (!reachedFrom.containsKey(next)) {
                        reachedFrom.put(next, entry);
                        open.add(next);
                    }
                }
            }
        }
    }

    /**
     * Rejects routes whose copies could belong on another shard than their originals.
     *
     * @param map null without shards
     */
    public static void checkColocated(List<Entry> entries, ShardMap map) throws RequestRejectedException {
        for (Entry entry : entries) {
            for (DestinationSet target : entry.targets()) {
                if (map != null && !entry.sources().isColocated(target, map)) {
                    throw new RequestRejectedException(
                            ErrorCode.NOT_SUPPORTED,
                            "source and target of a route must be whole on the same shard, or match the same rule: source="
                                    + entry.source().uri() + " key=" + entry.key() + " target=" + target);
                }
            }
        }
    }
}
