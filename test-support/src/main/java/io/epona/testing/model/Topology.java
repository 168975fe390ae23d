package io.epona.testing.model;

import io.epona.testing.driver.Address;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.DestinationState;
import io.epona.testing.driver.Feature;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The destinations and subscriptions that exist, their settings, and how a message enters them. */
public final class Topology {
    /** Longer than any run. */
    public static final long FOREVER_MS = 31_536_000_000L;

    /** What the broker adds to a body, roughly. Byte limits are chosen so that the difference does not matter. */
    private static final int OVERHEAD = 200;

    final Map<Address, Destination> destinations = new LinkedHashMap<>();
    final Set<Source> subscriptions = new LinkedHashSet<>();
    /** Copies that the broker itself has added in this step, in an order that is up to it. */
    final List<Copy> unordered = new ArrayList<>();

    private final BrokerSetup setup;
    private final Map<String, Source> durableSubscriptions = new HashMap<>();

    long nowMs;
    /** Counts the times that model and broker were compared. */
    long step;

    long lastOrder;
    /** While it is, the broker moves and sends nothing by itself. */
    boolean isDiskFull;

    Topology(BrokerSetup setup) {
        this.setup = setup;
    }

    public List<Destination> destinations() {
        return List.copyOf(destinations.values());
    }

    /** Null if it does not exist. */
    public Destination find(Address address) {
        return destinations.get(address);
    }

    public Destination create(Address address) {
        return destinations.computeIfAbsent(address, missing -> {
            Destination created = new Destination(address);
            created.retainedFromOrder = isRetainedForever(address) ? 0 : Long.MAX_VALUE;
            created.retainedSinceMs = nowMs;
            return created;
        });
    }

    /** Whether a client can use the destination, which is created then if it is missing. */
    public boolean isUsable(Address address) {
        return destinations.containsKey(address)
                || address.isPattern()
                || !address.isTemporary() && !setup.has(Feature.NO_AUTO_CREATE);
    }

    /** Creates the destination on use; null if it is missing and is not created. */
    Destination use(Address address) {
        return isUsable(address) ? create(address) : null;
    }

    /** A null value unsets a property. */
    public void setProperties(Address address, Map<String, String> changes) {
        Destination destination = create(address);
        destination.properties.putAll(changes);
        destination.properties.values().removeIf(Objects::isNull);
        if (!isRetainedForever(address)) {
            destination.retainedFromOrder = Long.MAX_VALUE;
        } else if (destination.retainedFromOrder == Long.MAX_VALUE) {
            destination.retainedFromOrder = lastOrder + 1;
            destination.retainedSinceMs = nowMs;
        }
    }

    private boolean isRetainedForever(Address address) {
        Policy policy = policy(address);
        return policy.number("retentionMs") == FOREVER_MS && policy.number("retentionBytes") == 0;
    }

    Policy policy(Address address) {
        Destination destination = destinations.get(address);
        return new Policy(address, destination == null ? Map.of() : destination.properties, setup.patternSettings());
    }

    /** Whether limits or last values can remove or reject messages of the destination. */
    public boolean isRestricted(Address address) {
        return policy(address).hasLimit() || policy(address).hasLastValueKey();
    }

    /** Whether the destination is paused, or has a limit that keeps messages out. */
    public boolean mayReject(Address address) {
        Policy policy = policy(address);
        return policy.pauses("senders") || policy.hasLimit() && !policy.evicts();
    }

    public void setDiskFull(boolean isFull) {
        isDiskFull = isFull;
    }

    public boolean hasLastValueKey(Address address) {
        return policy(address).hasLastValueKey();
    }

    /** All queues and subscriptions. */
    public List<Source> sources() {
        List<Source> sources = new ArrayList<>(subscriptions);
        destinations.values().stream()
                .filter(destination -> destination.queue != null)
                .forEach(destination -> sources.add(destination.queue));
        return sources;
    }

    /** The queue, or the subscriptions that cover the topic. */
    public List<Source> sourcesOf(Address address) {
        if (address.isTopic()) {
            return subscriptions.stream().filter(each -> each.covers(address)).toList();
        }
        return find(address) == null ? List.of() : List.of(find(address).queue);
    }

    /** Null if there is none. */
    public Source durableSubscription(int client, String name) {
        return durableSubscriptions.get(Source.keyOf(client, name));
    }

    void add(Source subscription) {
        subscriptions.add(subscription);
        if (subscription.isDurable()) {
            durableSubscriptions.put(subscription.key(), subscription);
        }
    }

    public void remove(Source subscription) {
        subscription.clear();
        subscriptions.remove(subscription);
        durableSubscriptions.remove(subscription.key(), subscription);
    }

    /** The queue, or the topic's own subscriptions, without those to patterns. */
    public List<Source> ownSourcesOf(Address address) {
        return sourcesOf(address).stream()
                .filter(source -> source.address.equals(address))
                .toList();
    }

    void delete(Address address) {
        for (Source source : ownSourcesOf(address)) {
            source.clear();
            if (source.terms != null) {
                remove(source);
            }
        }
        destinations.remove(address);
    }

    /**
     * Whether the destination rejects or blocks new messages.
     *
     * @param consumed where the same transaction consumes: it frees capacity there, so no limit applies
     */
    boolean isClosed(Address address, Set<Source> consumed) {
        Policy policy = policy(address);
        if (policy.pauses("senders")) {
            return true;
        } else if (!policy.hasLimit() || policy.evicts()) {
            return false;
        }
        List<Source> sources = sourcesOf(address);
        return sources.stream().noneMatch(consumed::contains)
                && sources.stream().anyMatch(source -> isFull(source, policy));
    }

    public boolean isClosed(Address address) {
        return isClosed(address, Set.of());
    }

    /** Whether a send to the destination waits for room, instead of being accepted or rejected at once. */
    public boolean isBlocking(Address address) {
        Policy policy = policy(address);
        return isClosed(address) && (policy.pauses("senders") || "block".equals(policy.text("atLimit")));
    }

    private boolean isFull(Source source, Policy policy) {
        List<Copy> own = source.copies.stream()
                .filter(copy -> copy.message().destination().equals(policy.address()))
                .toList();
        return reaches(own.size(), policy.number("maxMessages"))
                || reaches(bytesOf(own), policy.number("maxBytes"))
                || own.stream()
                        .anyMatch(copy ->
                                !copy.isWaiting() && reaches(nowMs - copy.arrivalMs, policy.number("maxAgeMs")));
    }

    static boolean reaches(long value, long limit) {
        return limit > 0 && value >= limit;
    }

    static long bytesOf(List<Copy> copies) {
        return copies.stream()
                .mapToLong(copy -> copy.message().body().length() + OVERHEAD)
                .sum();
    }

    /**
     * Adds a message to its destination, which is created if it is missing.
     *
     * @param sender null for the broker
     */
    List<Copy> publish(Arrival arrival, Sender sender) {
        Address address = arrival.message.destination();
        Destination destination = create(address);
        arrival.order = ++lastOrder;
        arrival.timeMs = nowMs;
        List<Copy> added = new ArrayList<>();
        for (Source source : sourcesOf(address)) {
            if (source.admits(arrival.message, sender)) {
                added.add(add(arrival, source));
            }
        }
        if (arrival.message.isPersistent()) {
            Policy policy = policy(address);
            arrival.isLogged = policy.number("retentionMs") + policy.number("retentionBytes") > 0
                    || added.stream().anyMatch(copy -> copy.source.isDurable());
            destination.history.add(arrival);
        }
        return added;
    }

    Copy add(Arrival arrival, Source source) {
        Copy copy = new Copy(arrival, source, nowMs, step);
        source.copies.add(copy);
        return copy;
    }

    /** What the broker must list of the sources together. */
    public static DestinationState stateOf(List<Source> sources, Map<String, String> properties) {
        long messages = 0;
        long inFlight = 0;
        long delayed = 0;
        for (Source source : sources) {
            for (Copy copy : source.copies) {
                messages++;
                inFlight += copy.isInFlight() ? 1 : 0;
                delayed += copy.isWaiting() ? 1 : 0;
            }
        }
        return new DestinationState(messages, inFlight, delayed, properties);
    }

    /** For a failure's message. */
    public String describe(Address address) {
        int shown = 8;
        return sourcesOf(address).stream()
                .limit(shown)
                .map(source -> "\n  " + source + " "
                        + source.copies.stream().limit(100).toList())
                .collect(Collectors.joining());
    }
}
