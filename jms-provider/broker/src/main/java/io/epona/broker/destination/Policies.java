package io.epona.broker.destination;

import io.epona.broker.queue.QueueName;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Retention;
import io.epona.broker.settings.Tracking;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The policies of destinations: those of the settings by name, and over them what a destination was given for itself. */
public final class Policies {
    private final DestinationSettings settings;
    private final Map<QueueName, Own> owns = new HashMap<>();
    /** Queues for what destinations with properties give up; null if it has to be found out again. */
    private Set<String> finalQueues;

    /** For what the log is kept; null if it has to be found out again. */
    private List<Retention> retentions;

    /** For each indexed property, how many rules and destinations declare it. */
    private final Map<String, Integer> indexCounts = new TreeMap<>();

    /** The keys of {@link #indexCounts}; null if they have changed. */
    private List<String> indexedProperties;

    /** How many settings say of which messages it is remembered who got them. */
    private int traceCount;

    /** How many destinations give nothing away for the time being. */
    private int withholdingCount;

    private Consumer<QueueName> onChange = name -> {};

    private record Own(DestinationProperties properties, DeliveryPolicy policy, Tracking.Trace trace) {}

    public Policies(DestinationSettings settings) {
        this.settings = settings;
        traceCount = (int) settings.rules().stream()
                .filter(rule -> rule.tracking().trace() != Tracking.DEFAULT.trace())
                .count();
        settings.rules().forEach(rule -> countIndexed(rule.tracking(), 1));
    }

    DestinationSettings settings() {
        return settings;
    }

    /** From now on tells a listener of each destination whose properties were set, or dropped with it. */
    void onChange(Consumer<QueueName> listener) {
        onChange = listener;
    }

    private static QueueName key(String name, boolean isTopic) {
        return isTopic ? QueueName.ofTopic(name) : QueueName.ofQueue(name);
    }

    /** What a destination was given for itself. */
    public DestinationProperties properties(String name, boolean isTopic) {
        Own own = owns.get(key(name, isTopic));
        return own == null ? DestinationProperties.NONE : own.properties();
    }

    /** How much a destination keeps. */
    public DestinationLimits limits(String name, boolean isTopic) {
        return properties(name, isTopic).over(settings.limits(name));
    }

    /** The topics that match a pattern and have properties. */
    Stream<String> topicsWithProperties(NamePattern pattern) {
        return owns.keySet().stream()
                .filter(QueueName::isTopic)
                .map(QueueName::destination)
                .filter(name -> !NamePattern.isPattern(name) && pattern.matches(name));
    }

    /** Whether a topic that matches a pattern may have limits, be it one that does not exist yet. */
    boolean mayHaveLimits(NamePattern pattern) {
        return topicsWithProperties(pattern).anyMatch(name -> limits(name, true).isAny())
                || settings.rules().stream()
                        .anyMatch(
                                rule -> rule.limits().isAny() && rule.pattern().overlaps(pattern.text()));
    }

    /** How long the log keeps messages of a destination that nobody needs any more. */
    Retention retention(String name, boolean isTopic) {
        return properties(name, isTopic).over(settings.retention(name));
    }

    /** All retentions that are set, each once; the same list as long as none has changed. */
    public List<Retention> retentions() {
        if (retentions == null) {
            retentions = Stream.concat(
                            settings.rules().stream().map(DestinationSettings.Rule::retention),
                            owns.keySet().stream().map(name -> retention(name.destination(), name.isTopic())))
                    .filter(Retention::isAny)
                    .distinct()
                    .toList();
        }
        return retentions;
    }

    /**
     * The properties by which messages are found, of all destinations, in the order of their names; the same list as long as it
     * has not changed.
     */
    public List<String> indexedProperties() {
        if (indexedProperties == null) {
            indexedProperties = List.copyOf(indexCounts.keySet());
        }
        return indexedProperties;
    }

    private void countIndexed(Tracking tracking, int change) {
        int size = indexCounts.size();
        for (String name : tracking.indexedProperties()) {
            indexCounts.merge(name, change, (count, more) -> count + more == 0 ? null : count + more);
        }
        if (indexCounts.size() != size) {
            indexedProperties = null;
        }
    }

    /** Of which messages of a queue it is remembered who got them; that of a subscription is its topic's. */
    public Tracking.Trace trace(QueueName queue) {
        if (traceCount == 0) {
            return Tracking.DEFAULT.trace();
        }
        Own own = owns.get(key(queue.destination(), queue.isTopic()));
        return own == null ? settings.tracking(queue.destination()).trace() : own.trace();
    }

    /** Whether messages may be refused, or kept waiting, because of their destination. */
    public boolean mayRefuse() {
        return settings.rules().stream().anyMatch(rule -> rule.limits().isAny()) || !owns.isEmpty();
    }

    /** Whether a queue hands out nothing: it is paused, or its subscription's topic is. */
    public boolean isWithholding(QueueName queue) {
        return withholdingCount > 0
                && properties(queue.destination(), queue.isTopic()).isPausedForReceivers();
    }

    void set(String name, boolean isTopic, DestinationProperties properties) {
        if (!retention(name, isTopic).equals(properties.over(settings.retention(name)))) {
            retentions = null;
        }
        // Adding first keeps the list if the names stay the same.
        countIndexed(properties.over(Tracking.DEFAULT), 1);
        countIndexed(properties(name, isTopic).over(Tracking.DEFAULT), -1);
        traceCount -= properties(name, isTopic).saysTrace() ? 1 : 0;
        traceCount += properties.saysTrace() ? 1 : 0;
        withholdingCount -= properties(name, isTopic).isPausedForReceivers() ? 1 : 0;
        withholdingCount += properties.isPausedForReceivers() ? 1 : 0;
        if (properties.isEmpty()) {
            owns.remove(key(name, isTopic));
        } else {
            Tracking.Trace trace = properties.over(settings.tracking(name)).trace();
            owns.put(key(name, isTopic), new Own(properties, properties.over(settings.policy(name)), trace));
        }
        finalQueues = null;
        onChange.accept(key(name, isTopic));
    }

    /** The policy of a queue; that of a subscription is its topic's. */
    public DeliveryPolicy policy(QueueName queue) {
        Own own = owns.isEmpty() ? null : owns.get(key(queue.destination(), queue.isTopic()));
        return own == null ? settings.policy(queue.destination()) : own.policy();
    }

    /** Whether messages are given up to this queue. */
    public boolean isForDeadLetters(String queue) {
        if (finalQueues == null) {
            finalQueues = new HashSet<>();
            owns.forEach((name, own) -> {
                finalQueues.add(own.policy().deadLetterQueueOf(name.destination()));
                finalQueues.add(own.policy().expiryQueueOf(name.destination()));
            });
        }
        return finalQueues.contains(queue) || settings.isForDeadLetters(queue);
    }
}
