package io.epona.tools.transfer;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.recovery.BrokerState;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A set of destinations, durable subscriptions and schedules, each sorted by name. */
public final class BrokerDefinitions {
    /** The kinds of definitions, in the order in which they depend on each other. */
    public static final List<String> KINDS = List.of("destination", "subscription", "schedule");

    private final Map<DestinationUri, DestinationDefinition> destinations = new TreeMap<>();
    private final Map<SubscriptionKey, DurableSubscriptionDefinition> subscriptions =
            new TreeMap<>(Comparator.comparing(SubscriptionKey::clientId).thenComparing(SubscriptionKey::name));
    private final Map<String, ScheduleDefinition> schedules = new TreeMap<>();

    /** The definitions of a recovered broker that belong to the selected destinations. */
    public static BrokerDefinitions of(BrokerState state, Predicate<DestinationUri> isSelected) {
        BrokerDefinitions definitions = new BrokerDefinitions();
        DestinationRegistry registry = state.destinations();
        Stream.concat(
                        registry.queues().stream().map(queue -> DestinationUri.queue(queue.name())),
                        registry.topics().stream().map(topic -> DestinationUri.topic(topic.name())))
                .filter(isSelected)
                .map(uri -> new DestinationDefinition(
                        uri, registry.properties(uri.name(), !uri.isQueue()).values()))
                .forEach(definitions::put);
        registry.subscriptions().stream()
                .map(DurableSubscriptionDefinition::of)
                .filter(subscription -> isSelected.test(subscription.topic()))
                .forEach(definitions::put);
        state.schedules().all().stream()
                .map(ScheduleDefinition::of)
                .filter(schedule -> isSelected.test(schedule.destination()))
                .forEach(definitions::put);
        return definitions;
    }

    /** @return the definition that it replaces, or null */
    public BrokerDefinition put(BrokerDefinition definition) {
        return switch (definition) {
            case DestinationDefinition destination -> destinations.put(destination.uri(), destination);
            case DurableSubscriptionDefinition subscription -> subscriptions.put(subscription.key(), subscription);
            case ScheduleDefinition schedule -> schedules.put(schedule.name(), schedule);
        };
    }

    /**
     * Validates, adds and returns a definition.
     *
     * @param kind one of {@link #KINDS}
     */
    public BrokerDefinition add(String kind, ImportedFields fields) throws InvalidImportException {
        BrokerDefinition definition = switch (kind) {
            case "destination" -> DestinationDefinition.of(fields);
            case "subscription" -> DurableSubscriptionDefinition.of(fields);
            default -> ScheduleDefinition.of(fields);
        };
        if (put(definition) != null) {
            throw new InvalidImportException(kind + " is defined twice: " + definition.describe());
        }
        return definition;
    }

    /** @param kind one of {@link #KINDS} */
    public Collection<? extends BrokerDefinition> ofKind(String kind) {
        return switch (kind) {
            case "destination" -> destinations.values();
            case "subscription" -> subscriptions.values();
            default -> schedules.values();
        };
    }

    public Map<DestinationUri, DestinationDefinition> destinations() {
        return destinations;
    }

    public Map<SubscriptionKey, DurableSubscriptionDefinition> subscriptions() {
        return subscriptions;
    }

    public Map<String, ScheduleDefinition> schedules() {
        return schedules;
    }

    public boolean isEmpty() {
        return destinations.isEmpty() && subscriptions.isEmpty() && schedules.isEmpty();
    }
}
