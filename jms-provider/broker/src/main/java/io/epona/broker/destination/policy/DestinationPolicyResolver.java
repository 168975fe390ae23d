package io.epona.broker.destination.policy;

import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.settings.Addressing;
import io.epona.broker.settings.AutoDeletion;
import io.epona.broker.settings.ConsumerLimits;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Retention;
import io.epona.broker.settings.Tracking;
import io.epona.broker.settings.key.DestinationKey;
import io.epona.broker.settings.pattern.NameTable;
import io.epona.broker.users.PermissionScope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Resolves the effective policies of destinations: the configured rules that match a name, overridden by the
 * destination's own properties.
 */
public final class DestinationPolicyResolver {
    private final DestinationSettings settings;
    private final DestinationRuleIndex rules;

    /** The rules that have limits. */
    private final List<DestinationSettings.Rule> limitedRules;

    /** The topics, other than wildcards, that have properties and limits. */
    private final NameTable<String> limitedTopics = new NameTable<>();

    /** The topics, other than wildcards, that have a last-value key. */
    private final NameTable<String> keyedTopics = new NameTable<>();

    private final ShardMembership shards = new ShardMembership();
    private final RouteTable routes = new RouteTable();
    private final Map<QueueName, PolicyOverride> overrides = new HashMap<>();
    /** Dead-letter and expiry queues of the destinations that have properties, with those; null if outdated. */
    private Map<String, List<PermissionScope>> deadLetterQueues;
    /** Whether one of those is an expiry queue; computed with them. */
    private boolean hasOwnExpiryQueues;

    /** The configured retention policies; null if they must be recomputed. */
    private List<Retention> retentions;

    /** See {@link #shortestAckTimeoutMs()}; negative if it must be recomputed. */
    private long shortestAckTimeoutMs = -1;

    /** For each indexed property, how many rules and destinations declare it. */
    private final Map<String, Integer> indexCounts = new TreeMap<>();

    /** The keys of {@link #indexCounts}; null if they have changed. */
    private List<String> indexedProperties;

    /** How many rules and destinations configure delivery tracing. */
    private int traceCount;

    /** How many destinations have delivery paused. */
    private int deliveryPausedCount;

    /** How many rules and destinations set a kind. */
    private int kindCount;

    /** How many rules and destinations have consumer limits. */
    private int consumerLimitCount;

    /** How many queues have a last-value key. */
    private int keyedQueueCount;

    private long propertyBytes;

    private Consumer<QueueName> onChange = _ -> {};

    private record PolicyOverride(
            DestinationProperties properties,
            DeliveryPolicy policy,
            Tracking.Trace trace,
            ConsumerLimits consumerLimits) {}

    public DestinationPolicyResolver(DestinationSettings settings) {
        this.settings = settings;
        rules = new DestinationRuleIndex(settings);
        limitedRules =
                settings.rules().stream().filter(rule -> rule.limits().isAny()).toList();
        traceCount = (int) settings.rules().stream()
                .filter(rule -> rule.tracking().trace() != Tracking.DEFAULT.trace())
                .count();
        kindCount = (int) settings.rules().stream()
                .filter(rule -> rule.addressing().kind() != Addressing.Kind.AUTO)
                .count();
        consumerLimitCount = settings.rules().stream()
                .mapToInt(rule -> count(rule.consumerLimits()))
                .sum();
        settings.rules().forEach(rule -> countIndexed(rule.tracking(), 1));
    }

    /** The configured settings that apply to a name. */
    DestinationSettings settingsOf(String name) {
        return rules.of(name);
    }

    public ShardMembership shards() {
        return shards;
    }

    public RouteTable routes() {
        return routes;
    }

    /** Sets the listener that is notified when a destination's properties are set or removed. */
    public void onChange(Consumer<QueueName> listener) {
        onChange = listener;
    }

    private static QueueName key(String name, boolean isTopic) {
        return isTopic ? QueueName.ofTopic(name) : QueueName.ofQueue(name);
    }

    /** The properties set on the destination itself. */
    public DestinationProperties properties(String name, boolean isTopic) {
        PolicyOverride own = overrides.get(key(name, isTopic));
        return own == null ? DestinationProperties.NONE : own.properties();
    }

    /** The destination's effective limits. */
    public DestinationLimits limits(String name, boolean isTopic) {
        return limits(name, properties(name, isTopic));
    }

    /** The limits that a destination would have with these properties. */
    public DestinationLimits limits(String name, DestinationProperties properties) {
        return properties.over(rules.of(name).limits(name));
    }

    /** Whether any topic, or any queue, has a last-value key. */
    public boolean hasLastValues(boolean isTopic) {
        return isTopic ? !keyedTopics.values().isEmpty() : keyedQueueCount > 0;
    }

    /** Whether any topic that matches a pattern has a last-value key. */
    public boolean hasKeyedTopic(String pattern) {
        return keyedTopics.matching(pattern).findAny().isPresent();
    }

    /** Whether any topic that matches a pattern may have limits, including topics that do not exist yet. */
    public boolean mayHaveLimits(String pattern) {
        return hasLimitedTopic(pattern) || !ruleLimits(pattern).isEmpty();
    }

    /** Whether any topic that matches a pattern has limits and properties. */
    public boolean hasLimitedTopic(String pattern) {
        return limitedTopics.matching(pattern).findAny().isPresent();
    }

    /** The limits of the rules that may apply to topics that match a pattern. */
    public List<DestinationLimits> ruleLimits(String pattern) {
        return limitedRules.stream()
                .filter(rule -> rule.pattern().overlaps(pattern))
                .map(DestinationSettings.Rule::limits)
                .toList();
    }

    /** How long the journal retains a destination's consumed messages. */
    public Retention retention(String name, boolean isTopic) {
        return properties(name, isTopic).over(rules.of(name).retention(name));
    }

    public DuplicateDetection duplicateDetection(String name, boolean isTopic) {
        return properties(name, isTopic).over(rules.of(name).duplicateDetection(name));
    }

    public AutoDeletion autoDeletion(String name, boolean isTopic) {
        return properties(name, isTopic).over(rules.of(name).autoDeletion(name));
    }

    public Addressing.ForeignSyntax foreignSyntax(String name, boolean isTopic) {
        return properties(name, isTopic).over(rules.of(name).addressing(name)).foreignSyntax();
    }

    /**
     * The kind that the settings give a name. A property of its queue or topic overrides the rule, which applies
     * neither to wildcards nor to dead-letter queues. Properties that contradict each other cancel out.
     */
    public Addressing.Kind kind(String name) {
        if (kindCount == 0) {
            return Addressing.Kind.AUTO;
        }
        DestinationProperties ofQueue = properties(name, false);
        DestinationProperties ofTopic = properties(name, true);
        if (saysKind(ofQueue) || saysKind(ofTopic)) {
            boolean isQueue = ofQueue.over(Addressing.DEFAULT).kind() == Addressing.Kind.QUEUE;
            boolean isTopic = ofTopic.over(Addressing.DEFAULT).kind() == Addressing.Kind.TOPIC;
            return isQueue == isTopic ? Addressing.Kind.AUTO : isQueue ? Addressing.Kind.QUEUE : Addressing.Kind.TOPIC;
        }
        Addressing.Kind kind = rules.of(name).addressing(name).kind();
        boolean isExempt = kind == Addressing.Kind.QUEUE && NamePattern.isPattern(name)
                || kind == Addressing.Kind.TOPIC && isForDeadLetters(name);
        return isExempt ? Addressing.Kind.AUTO : kind;
    }

    private static boolean saysKind(DestinationProperties properties) {
        return properties.values().containsKey(DestinationKey.KIND.key());
    }

    /** The distinct configured retention policies. Returns the same list until one changes. */
    public List<Retention> retentions() {
        if (retentions == null) {
            retentions = Stream.concat(
                            settings.rules().stream().map(DestinationSettings.Rule::retention),
                            overrides.keySet().stream().map(name -> retention(name.destination(), name.isTopic())))
                    .filter(Retention::isAny)
                    .distinct()
                    .toList();
        }
        return retentions;
    }

    /** The sorted names of the indexed properties of all destinations. Returns the same list until it changes. */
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

    /** The delivery tracing mode of a queue. A subscription uses its topic's. */
    public Tracking.Trace trace(QueueName queue) {
        if (traceCount == 0) {
            return Tracking.DEFAULT.trace();
        }
        PolicyOverride own = overrides.get(key(queue.destination(), queue.isTopic()));
        return own == null
                ? rules.of(queue.destination()).tracking(queue.destination()).trace()
                : own.trace();
    }

    /**
     * The consumer limits of a queue. A subscription uses those of its topic or wildcard. Needs no lookup if none are
     * set.
     */
    public ConsumerLimits consumerLimits(QueueName queue) {
        if (consumerLimitCount == 0) {
            return ConsumerLimits.NONE;
        }
        PolicyOverride own = overrides.get(key(queue.destination(), queue.isTopic()));
        return own == null ? rules.of(queue.destination()).consumerLimits(queue.destination()) : own.consumerLimits();
    }

    /**
     * Whether a queue pins its groups. An exclusive queue does not, since all its groups follow the active consumer.
     */
    public boolean hasStickyGroups(QueueName queue) {
        DestinationProperties own = properties(queue.destination(), queue.isTopic());
        return own.over(rules.of(queue.destination()).grouping(queue.destination()))
                        .isSticky()
                && !own.isExclusive();
    }

    /** The shortest acknowledgement timeout of any rule or destination; 0 if there is none. */
    public long shortestAckTimeoutMs() {
        if (consumerLimitCount == 0) {
            return 0;
        } else if (shortestAckTimeoutMs < 0) {
            shortestAckTimeoutMs = Stream.concat(
                            settings.rules().stream().map(DestinationSettings.Rule::consumerLimits),
                            overrides.values().stream().map(PolicyOverride::consumerLimits))
                    .mapToLong(ConsumerLimits::ackTimeoutMs)
                    .filter(timeoutMs -> timeoutMs > 0)
                    .min()
                    .orElse(0);
        }
        return shortestAckTimeoutMs;
    }

    private static int count(ConsumerLimits limits) {
        return limits.equals(ConsumerLimits.NONE) ? 0 : 1;
    }

    /** Whether any destination may block or reject sends. */
    public boolean mayReject() {
        return !limitedRules.isEmpty() || !overrides.isEmpty();
    }

    /** Whether an administrator has paused delivery for a queue, or for a subscription's topic. */
    public boolean isDeliveryPaused(QueueName queue) {
        return deliveryPausedCount > 0
                && properties(queue.destination(), queue.isTopic()).isPausedForReceivers();
    }

    public void set(String name, boolean isTopic, DestinationProperties properties) {
        if (properties.isEmpty() && !overrides.containsKey(key(name, isTopic))) {
            return;
        } else if (!retention(name, isTopic)
                .equals(properties.over(rules.of(name).retention(name)))) {
            retentions = null;
        }
        // Adding first keeps the list if the names stay the same.
        countIndexed(properties.over(Tracking.DEFAULT), 1);
        countIndexed(properties(name, isTopic).over(Tracking.DEFAULT), -1);
        traceCount -= properties(name, isTopic).saysTrace() ? 1 : 0;
        traceCount += properties.saysTrace() ? 1 : 0;
        kindCount += (saysKind(properties) ? 1 : 0) - (saysKind(properties(name, isTopic)) ? 1 : 0);
        consumerLimitCount += count(properties.over(ConsumerLimits.NONE))
                - count(properties(name, isTopic).over(ConsumerLimits.NONE));
        deliveryPausedCount -= properties(name, isTopic).isPausedForReceivers() ? 1 : 0;
        deliveryPausedCount += properties.isPausedForReceivers() ? 1 : 0;
        keyedQueueCount -= isTopic || properties(name, false).lastValueKey().isEmpty() ? 0 : 1;
        keyedQueueCount += isTopic || properties.lastValueKey().isEmpty() ? 0 : 1;
        propertyBytes += bytesOf(properties) - bytesOf(properties(name, isTopic));
        if (properties.isEmpty()) {
            overrides.remove(key(name, isTopic));
        } else {
            Tracking.Trace trace =
                    properties.over(rules.of(name).tracking(name)).trace();
            overrides.put(
                    key(name, isTopic),
                    new PolicyOverride(
                            properties,
                            properties.over(rules.of(name).policy(name)),
                            trace,
                            properties.over(rules.of(name).consumerLimits(name))));
        }
        if (isTopic && !NamePattern.isPattern(name)) {
            list(
                    limitedTopics,
                    name,
                    !properties.isEmpty() && limits(name, properties).isAny());
            list(keyedTopics, name, !properties.lastValueKey().isEmpty());
        }
        routes.set(key(name, isTopic), properties);
        shortestAckTimeoutMs = -1;
        deadLetterQueues = null;
        onChange.accept(key(name, isTopic));
    }

    private static long bytesOf(DestinationProperties properties) {
        return properties.isEmpty() ? 0 : ObjectSizeEstimates.ofProperties(properties);
    }

    /** The heap size of all destinations' properties. */
    public long heapBytes() {
        return propertyBytes;
    }

    private static void list(NameTable<String> table, String name, boolean isListed) {
        if (isListed) {
            table.put(name, name);
        } else {
            table.remove(name, name);
        }
    }

    /** The delivery policy of a queue. A subscription uses its topic's. */
    public DeliveryPolicy policy(QueueName queue) {
        PolicyOverride own = overrides.isEmpty() ? null : overrides.get(key(queue.destination(), queue.isTopic()));
        return own == null ? rules.of(queue.destination()).policy(queue.destination()) : own.policy();
    }

    /** Whether this is a dead-letter or expiry queue of any destination. */
    public boolean isForDeadLetters(String queue) {
        findDeadLetterQueues();
        return deadLetterQueues.containsKey(queue) || rules.isForDeadLetters(queue);
    }

    /** The destinations with properties of their own, by their dead-letter and expiry queues. */
    public Map<String, List<PermissionScope>> sourcesByProperties() {
        findDeadLetterQueues();
        return Collections.unmodifiableMap(deadLetterQueues);
    }

    /** Whether any destination may have an expiry queue. */
    public boolean hasExpiryQueues() {
        findDeadLetterQueues();
        return hasOwnExpiryQueues || rules.hasExpiryQueues();
    }

    private void addSource(String queue, QueueName source) {
        String name = source.destination();
        if (!queue.isEmpty()) {
            deadLetterQueues
                    .computeIfAbsent(queue, _ -> new ArrayList<>(1))
                    .add(source.isTopic() ? PermissionScope.topic(name) : PermissionScope.queue(name));
        }
    }

    private void findDeadLetterQueues() {
        if (deadLetterQueues == null) {
            deadLetterQueues = new HashMap<>();
            hasOwnExpiryQueues = false;
            overrides.forEach((name, own) -> {
                addSource(own.policy().deadLetterQueueOf(name.destination()), name);
                addSource(own.policy().expiryQueueOf(name.destination()), name);
                hasOwnExpiryQueues |= !own.policy().expiryQueue().isEmpty();
            });
        }
    }
}
