package io.epona.testing.model;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDestination;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The destinations and subscriptions that exist, their settings, and how a message enters them. */
public final class DestinationTopologyModel {
    /** Longer than any run. */
    public static final long FOREVER_MS = 31_536_000_000L;

    /**
     * Roughly the bytes that the broker adds to a body. Byte limits are chosen so that the difference does not matter.
     */
    private static final int OVERHEAD = 200;

    final Map<ModelDestinationName, ModelDestination> destinations = new LinkedHashMap<>();
    final Set<ModelQueue> subscriptions = new LinkedHashSet<>();
    /** Copies that the broker itself has added in this step, in an order that is up to it. */
    final List<ModelMessageCopy> unordered = new ArrayList<>();

    private final RoutesModel routes = new RoutesModel(this);
    final DuplicateIdsModel duplicateIds;
    private final BrokerSetup setup;
    private final Map<String, ModelQueue> durableSubscriptions = new HashMap<>();

    long nowMs;

    /** The latest time that the clock has shown. Messages keep their order of arrival if it is set back. */
    long latestMs;

    /** Counts the times that model and broker were compared. */
    long step;

    long lastOrder;
    /** While it is, the broker moves and sends nothing by itself. */
    boolean isDiskFull;

    DestinationTopologyModel(BrokerSetup setup) {
        this.setup = setup;
        this.duplicateIds = new DuplicateIdsModel(this, setup.duplicateIdLimit());
    }

    public RoutesModel routes() {
        return routes;
    }

    public List<ModelDestination> destinations() {
        return List.copyOf(destinations.values());
    }

    /** Null if it does not exist. */
    public ModelDestination find(ModelDestinationName modelDestinationName) {
        return destinations.get(modelDestinationName);
    }

    public ModelDestination create(ModelDestinationName modelDestinationName) {
        return destinations.computeIfAbsent(modelDestinationName, missing -> {
            ModelDestination created = new ModelDestination(modelDestinationName);
            created.retainedFromOrder = isRetainedAtAnyAge(modelDestinationName) ? 0 : Long.MAX_VALUE;
            created.retainedSinceMs = nowMs;
            return created;
        });
    }

    /** An administrator creates the destination, which may exist already. */
    public void declare(ModelDestinationName modelDestinationName) {
        create(modelDestinationName).isDeclared = true;
    }

    /** Whether a name without a kind means the topic. */
    public boolean meansTopic(String name) {
        ModelDestinationName queue = ModelDestinationName.queue(name);
        ModelDestinationName topic = ModelDestinationName.topic(name);
        boolean isQueue = "queue".equals(policy(queue).text("kind"));
        boolean isTopic = "topic".equals(policy(topic).text("kind"));
        return isQueue != isTopic ? isTopic : find(queue) == null && (find(topic) != null || topic.isPattern());
    }

    /** Whether a client can use the destination, which is created then if it is missing. */
    public boolean isUsable(ModelDestinationName modelDestinationName) {
        return destinations.containsKey(modelDestinationName)
                || modelDestinationName.isPattern()
                || !modelDestinationName.isTemporary() && !setup.has(ModelTestFeature.NO_AUTO_CREATE);
    }

    /** Creates the destination on use; null if it is missing and is not created. */
    ModelDestination use(ModelDestinationName modelDestinationName) {
        return isUsable(modelDestinationName) ? create(modelDestinationName) : null;
    }

    /** A null value unsets a property. */
    public void setProperties(ModelDestinationName modelDestinationName, Map<String, String> changes) {
        ModelDestination destination = create(modelDestinationName);
        // The request asks for the creation, which declares the destination even if no property remains.
        destination.isDeclared = true;
        boolean wasPaused = policy(modelDestinationName).pauses("receivers");
        destination.propertyChanges++;
        destination.properties.putAll(changes);
        destination.properties.values().removeIf(Objects::isNull);
        sourcesOf(modelDestinationName).forEach(this::applyDispatchSettings);
        if (wasPaused && !policy(modelDestinationName).pauses("receivers")) {
            sourcesOf(modelDestinationName).forEach(source -> source.resumedStep = step);
        }
        if (!isRetainedAtAnyAge(modelDestinationName)) {
            destination.retainedFromOrder = Long.MAX_VALUE;
        } else if (destination.retainedFromOrder == Long.MAX_VALUE) {
            destination.retainedFromOrder = lastOrder + 1;
            destination.retainedSinceMs = nowMs;
        }
        destination.applyRetentionBytes(policy(modelDestinationName).number("retentionBytes"));
        destination.trimDuplicateIds(policy(modelDestinationName).number("duplicateWindow"));
    }

    void applyDispatchSettings(ModelQueue source) {
        ModelDestinationPolicy policy = policy(source.modelDestinationName);
        boolean isExclusive = "true".equals(policy.text("exclusive"));
        ModelQueue.Exclusivity wanted = isExclusive ? ModelQueue.Exclusivity.ON : ModelQueue.Exclusivity.OFF;
        source.exclusivity =
                source.isIdle() || source.exclusivity == wanted ? wanted : ModelQueue.Exclusivity.UNSETTLED;
        source.hasStickyGroups = "true".equals(policy.text("stickyGroups")) && !isExclusive;
        if (!source.hasStickyGroups) {
            source.pinnedGroups.clear();
        }
    }

    private boolean isRetainedAtAnyAge(ModelDestinationName modelDestinationName) {
        ModelDestinationPolicy policy = policy(modelDestinationName);
        long ms = policy.number("retentionMs");
        return ms == FOREVER_MS || ms == 0 && policy.number("retentionBytes") > 0;
    }

    ModelDestinationPolicy policy(ModelDestinationName modelDestinationName) {
        ModelDestination destination = destinations.get(modelDestinationName);
        return new ModelDestinationPolicy(
                modelDestinationName, destination == null ? Map.of() : destination.properties, setup.patternSettings());
    }

    /** Whether limits or last values can remove or reject messages of the destination. */
    public boolean isRestricted(ModelDestinationName modelDestinationName) {
        return policy(modelDestinationName).hasLimit()
                || policy(modelDestinationName).hasLastValueKey();
    }

    public boolean deadLettersAtLimit(ModelDestinationName modelDestinationName) {
        ModelDestinationPolicy policy = policy(modelDestinationName);
        return policy.hasLimit() && "deadLetter".equals(policy.text("atLimit"));
    }

    /** Whether the destination is paused, or has a limit that keeps messages out. */
    public boolean mayReject(ModelDestinationName modelDestinationName) {
        ModelDestinationPolicy policy = policy(modelDestinationName);
        return policy.pauses("senders") || policy.hasLimit() && !policy.evicts();
    }

    public void setDiskFull(boolean isFull) {
        isDiskFull = isFull;
    }

    public boolean hasLastValueKey(ModelDestinationName modelDestinationName) {
        return policy(modelDestinationName).hasLastValueKey();
    }

    /** All queues and subscriptions. */
    public List<ModelQueue> sources() {
        List<ModelQueue> sources = new ArrayList<>(subscriptions);
        destinations.values().stream()
                .filter(destination -> destination.queue != null)
                .forEach(destination -> sources.add(destination.queue));
        return sources;
    }

    /** The queue, or the subscriptions that cover the topic. */
    public List<ModelQueue> sourcesOf(ModelDestinationName modelDestinationName) {
        if (modelDestinationName.isTopic()) {
            return subscriptions.stream()
                    .filter(each -> each.covers(modelDestinationName))
                    .toList();
        }
        return find(modelDestinationName) == null ? List.of() : List.of(find(modelDestinationName).queue);
    }

    /** Null if there is none. */
    public ModelQueue durableSubscription(int client, String name) {
        return durableSubscriptions.get(ModelQueue.keyOf(client, name));
    }

    void add(ModelQueue subscription) {
        subscriptions.add(subscription);
        if (subscription.isDurable()) {
            durableSubscriptions.put(subscription.key(), subscription);
        }
    }

    public void remove(ModelQueue subscription) {
        subscription.clear();
        subscriptions.remove(subscription);
        durableSubscriptions.remove(subscription.key(), subscription);
    }

    /** The queue, or the topic's own subscriptions, without those to patterns. */
    public List<ModelQueue> ownSourcesOf(ModelDestinationName modelDestinationName) {
        return sourcesOf(modelDestinationName).stream()
                .filter(source -> source.modelDestinationName.equals(modelDestinationName))
                .toList();
    }

    void delete(ModelDestinationName modelDestinationName) {
        for (ModelQueue source : ownSourcesOf(modelDestinationName)) {
            source.clear();
            if (source.spec != null) {
                remove(source);
            }
        }
        destinations.remove(modelDestinationName);
    }

    /**
     * Whether the destination rejects or blocks new messages.
     *
     * @param consumed where the same transaction consumes: it frees capacity there, so no limit applies
     */
    boolean isClosed(ModelDestinationName modelDestinationName, Set<ModelQueue> consumed) {
        ModelDestinationPolicy policy = policy(modelDestinationName);
        if (policy.pauses("senders")) {
            return true;
        } else if (!policy.hasLimit() || policy.evicts()) {
            return false;
        }
        List<ModelQueue> sources = sourcesOf(modelDestinationName);
        return sources.stream().noneMatch(consumed::contains)
                && sources.stream().anyMatch(source -> isFull(source, policy));
    }

    public boolean isClosed(ModelDestinationName modelDestinationName) {
        return isClosed(modelDestinationName, Set.of());
    }

    /** Whether a send to the destination waits for room, instead of being accepted or rejected at once. */
    public boolean isBlocking(ModelDestinationName modelDestinationName) {
        ModelDestinationPolicy policy = policy(modelDestinationName);
        return isClosed(modelDestinationName) && (policy.pauses("senders") || "block".equals(policy.text("atLimit")));
    }

    private boolean isFull(ModelQueue source, ModelDestinationPolicy policy) {
        List<ModelMessageCopy> own = source.copies.stream()
                .filter(copy -> copy.message().destination().equals(policy.modelDestinationName()))
                .toList();
        return reaches(own.size(), policy.number("maxMessages"))
                || reaches(bytesOf(own), policy.number("maxBytes"))
                || own.stream()
                        .anyMatch(copy ->
                                !copy.isWaiting() && reaches(nowMs - copy.arrivalMs, policy.number("maxAgeMs")));
    }

    /**
     * How many of these messages, from the first on, a queue takes without evicting any. Messages that are in flight or
     * delayed take room, too. A sole message always fits.
     */
    int roomBeforeEviction(ModelDestinationName target, List<ModelMessage> wanted) {
        ModelDestinationPolicy policy = policy(target);
        List<ModelMessageCopy> held = List.copyOf(find(target).queue.copies);
        long bytes = bytesOf(held);
        for (int i = 0; i < wanted.size() && policy.evicts(); i++) {
            int countBefore = held.size() + i;
            bytes += wanted.get(i).body().length() + OVERHEAD;
            if (reaches(countBefore, policy.number("maxMessages"))
                    || countBefore > 0 && reaches(bytes, policy.number("maxBytes"))) {
                return i;
            }
        }
        return wanted.size();
    }

    static boolean reaches(long value, long limit) {
        return limit > 0 && value >= limit;
    }

    static long bytesOf(List<ModelMessageCopy> copies) {
        return copies.stream()
                .mapToLong(copy -> copy.message().body().length() + OVERHEAD)
                .sum();
    }

    /**
     * Publishes the copies of one send of a client, except for duplicates and the copies that routes take from those.
     */
    List<ModelMessageCopy> publishSent(ModelMessage sent, List<ModelMessage> copies, ModelConnectionId sender) {
        List<ModelMessageCopy> added = new ArrayList<>();
        Set<ModelDestinationName> dropping = new HashSet<>();
        for (ModelMessage copy : copies) {
            create(copy.destination());
            if (routes.leadsOnlyThrough(dropping, sent, copy.destination())) {
                continue;
            } else if (duplicateIds.add(copy)) {
                added.addAll(publish(ModelMessageArrival.of(copy), sender));
            } else {
                dropping.add(copy.destination());
            }
        }
        return added;
    }

    /**
     * Adds a message to its destination, which is created if it is missing.
     *
     * @param sender null for the broker
     */
    List<ModelMessageCopy> publish(ModelMessageArrival arrival, ModelConnectionId sender) {
        ModelDestinationName modelDestinationName = arrival.message.destination();
        ModelDestination destination = create(modelDestinationName);
        arrival.order = ++lastOrder;
        arrival.timeMs = nowMs;
        List<ModelMessageCopy> added = new ArrayList<>();
        for (ModelQueue source : sourcesOf(modelDestinationName)) {
            if (source.admits(arrival.message, sender)) {
                added.add(add(arrival, source));
            }
        }
        if (arrival.message.isPersistent()) {
            ModelDestinationPolicy policy = policy(modelDestinationName);
            destination.history.add(arrival);
            destination.applyRetentionBytes(policy.number("retentionBytes"));
        }
        return added;
    }

    ModelMessageCopy add(ModelMessageArrival arrival, ModelQueue source) {
        ModelMessageCopy copy = new ModelMessageCopy(arrival, source, nowMs, step);
        copy.arrivalMs = Math.max(copy.arrivalMs, latestMs);
        source.copies.add(copy);
        return copy;
    }

    /** The combined state that the broker must list for the sources. */
    public static ObservedDestination stateOf(List<ModelQueue> sources, Map<String, String> properties) {
        long messages = 0;
        long inFlight = 0;
        long delayed = 0;
        for (ModelQueue source : sources) {
            for (ModelMessageCopy copy : source.copies) {
                messages++;
                inFlight += copy.isInFlight() ? 1 : 0;
                delayed += copy.isWaiting() ? 1 : 0;
            }
        }
        return new ObservedDestination(messages, inFlight, delayed, properties);
    }

    /** For a failure's message. */
    public String describe(ModelDestinationName modelDestinationName) {
        int shown = 8;
        return sourcesOf(modelDestinationName).stream()
                .limit(shown)
                .map(source -> "\n  " + source + " "
                        + source.copies.stream().limit(100).toList())
                .collect(Collectors.joining());
    }
}
