package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelRoute;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Routes, and the copies that they make of a send. */
public final class RoutesModel {
    /** The only wildcard source: the manual leaves open in which order the routes of several apply. */
    public static final ModelDestinationName WILDCARD = ModelDestinationName.topic("prices.#");

    private final DestinationTopologyModel topology;

    RoutesModel(DestinationTopologyModel topology) {
        this.topology = topology;
    }

    /** @param route null removes it */
    public void set(ModelDestinationName source, String key, ModelRoute route) {
        topology.setProperties(source, Collections.singletonMap(key, route == null ? null : route.text()));
        topology.find(source).routes.compute(key, (same, former) -> route);
    }

    private static boolean appliesTo(ModelDestinationName source, ModelDestinationName destination) {
        return source.equals(destination)
                || source.equals(WILDCARD)
                        && destination.isTopic()
                        && destination.name().startsWith("prices.");
    }

    private List<ModelRoute> routesOf(ModelDestinationName destination) {
        return Stream.of(destination, WILDCARD)
                .filter(source -> appliesTo(source, destination))
                .map(topology::find)
                .filter(Objects::nonNull)
                .flatMap(source -> source.routes.values().stream())
                .toList();
    }

    /** The destination, and all that its routes lead to for some message. */
    public List<ModelDestinationName> reachable(ModelDestinationName destination) {
        List<ModelDestinationName> found = new ArrayList<>(List.of(destination));
        for (int i = 0; i < found.size(); i++) {
            routesOf(found.get(i)).forEach(route -> addMissing(route, found));
        }
        return found;
    }

    private void addMissing(ModelRoute route, List<ModelDestinationName> found) {
        targetsOf(route).stream().filter(target -> !found.contains(target)).forEach(found::add);
    }

    /**
     * A queue with wildcards stands for those that exist and match. A wildcard subscription's dead-letter queue has
     * such a name.
     */
    private List<ModelDestinationName> targetsOf(ModelRoute route) {
        return route.targets().stream()
                .flatMap(target -> isWildcardQueue(target)
                        ? topology.destinations.keySet().stream().filter(each -> standsFor(target, each))
                        : Stream.of(target))
                .toList();
    }

    private static boolean isWildcardQueue(ModelDestinationName target) {
        return !target.isTopic() && wordsOf(target).stream().anyMatch(word -> "*".equals(word) || "#".equals(word));
    }

    private static boolean standsFor(ModelDestinationName target, ModelDestinationName destination) {
        return isWildcardQueue(target)
                && !destination.isTopic()
                && !destination.isTemporary()
                && matches(wordsOf(target), wordsOf(destination));
    }

    private static List<String> wordsOf(ModelDestinationName destination) {
        return List.of(destination.name().split("\\.", -1));
    }

    private static boolean matches(List<String> pattern, List<String> words) {
        if (pattern.isEmpty()) {
            return words.isEmpty();
        }
        String first = pattern.get(0);
        List<String> rest = pattern.subList(1, pattern.size());
        if ("#".equals(first)) {
            return matches(rest, words) || !words.isEmpty() && matches(pattern, words.subList(1, words.size()));
        }
        return !words.isEmpty()
                && ("*".equals(first) || first.equals(words.get(0)))
                && matches(rest, words.subList(1, words.size()));
    }

    public boolean hasRoutes(ModelDestinationName destination) {
        return !routesOf(destination).isEmpty();
    }

    public boolean wouldFormCycle(ModelDestinationName source, ModelRoute route) {
        Stream<ModelRoute> following = targetsOf(route).stream()
                .flatMap(target -> reachable(target).stream())
                .flatMap(reached -> routesOf(reached).stream());
        // The source need not exist yet.
        return Stream.concat(Stream.of(route), following)
                .flatMap(each -> each.targets().stream())
                .anyMatch(target -> appliesTo(source, target) || standsFor(target, source));
    }

    /** The message as each destination stores it. Creates the targets, if the message's own destination exists. */
    List<ModelMessage> copiesOf(ModelMessage message) {
        return follow(message, topology::create);
    }

    /** Whether the message would have these copies now, and create no destination. */
    boolean leadsTo(ModelMessage message, List<ModelMessage> copies) {
        List<ModelDestinationName> reached = new ArrayList<>();
        return follow(message, reached::add).equals(copies)
                && topology.destinations.keySet().containsAll(reached);
    }

    private List<ModelMessage> follow(ModelMessage message, Consumer<ModelDestinationName> onReached) {
        if (topology.find(message.destination()) == null) {
            return List.of(message);
        }
        List<ModelDestinationName> found = new ArrayList<>(List.of(message.destination()));
        Map<ModelDestinationName, List<ModelRoute>> taken = new LinkedHashMap<>();
        for (int i = 0; i < found.size(); i++) {
            onReached.accept(found.get(i));
            List<ModelRoute> taking = routesOf(found.get(i)).stream()
                    .filter(route -> route.selector().selects(message)
                            && !targetsOf(route).isEmpty())
                    .toList();
            taking.forEach(route -> addMissing(route, found));
            taken.put(found.get(i), taking);
        }
        Set<ModelDestinationName> ordered = new LinkedHashSet<>();
        found.forEach(each -> addAfterSources(each, taken, ordered));
        return ordered.stream()
                .filter(each -> taken.get(each).stream().noneMatch(ModelRoute::isDivert))
                .map(each -> each.equals(message.destination()) ? message : message.routedTo(each))
                .toList();
    }

    /** A target gets its copy only after each destination that leads to it has checked the duplicate id. */
    private void addAfterSources(
            ModelDestinationName target,
            Map<ModelDestinationName, List<ModelRoute>> taken,
            Set<ModelDestinationName> ordered) {
        taken.forEach((source, routes) -> {
            if (routes.stream().anyMatch(route -> targetsOf(route).contains(target))) {
                addAfterSources(source, taken, ordered);
            }
        });
        ordered.add(target);
    }

    /** Whether every way of a sent message to a target leads through one of these destinations. */
    boolean leadsOnlyThrough(Set<ModelDestinationName> stops, ModelMessage sent, ModelDestinationName target) {
        return stops.contains(sent.destination())
                || !stops.isEmpty() && reaches(sent, target, Set.of()) && !reaches(sent, target, stops);
    }

    private boolean reaches(ModelMessage sent, ModelDestinationName target, Set<ModelDestinationName> stops) {
        List<ModelDestinationName> found = new ArrayList<>(List.of(sent.destination()));
        for (int i = 0; i < found.size(); i++) {
            if (!stops.contains(found.get(i)) && topology.find(found.get(i)) != null) {
                routesOf(found.get(i)).stream()
                        .filter(route -> route.selector().selects(sent))
                        .forEach(route -> addMissing(route, found));
            }
        }
        return found.contains(target);
    }

    /** Whether a send outside of a transaction is accepted. Its destinations are created in any case. */
    boolean accepts(ModelMessage message) {
        return topology.use(message.destination()) != null
                && copiesOf(message).stream().noneMatch(copy -> topology.isClosed(copy.destination()));
    }
}
