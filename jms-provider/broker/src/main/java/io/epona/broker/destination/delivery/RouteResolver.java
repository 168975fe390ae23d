package io.epona.broker.destination.delivery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.ExpandedRoute;
import io.epona.broker.destination.ImportTargets;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.policy.RouteTable;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Route;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Follows the routes of a sent message to the destinations that store it. Each gets a copy with its own name, so
 * storage, transactions and history handle a routed send like several sends. Event loop only.
 */
public final class RouteResolver {
    /** The property of a copy that names the destination of the send. */
    public static final String ROUTED_FROM = "JMS_Epona_RoutedFrom";

    /** All copies are appended in one duty cycle, so their number and their size are bounded. */
    private static final int MAX_TARGETS = 1_000;

    private static final long MAX_EXTRA_LENGTH = 64L * 1024 * 1024;

    private final DestinationRegistry destinations;
    private final RouteTable table;
    private final EncodedMessageCopier copier = new EncodedMessageCopier();

    /** A destination that a message reaches. */
    private static final class Hop {
        private final SendDestination destination;
        private final List<Hop> predecessors = new ArrayList<>(1);
        private boolean isDiverted;
        private boolean isVisited;

        private Hop(SendDestination destination) {
            this.destination = destination;
        }

        private void addAfterPredecessors(List<SendDestination> storing) {
            if (isVisited) {
                return;
            }
            isVisited = true;
            for (Hop predecessor : predecessors) {
                predecessor.addAfterPredecessors(storing);
            }
            if (!isDiverted) {
                storing.add(destination);
            }
        }
    }

    RouteResolver(DestinationRegistry destinations) {
        this.destinations = destinations;
        this.table = destinations.policies().routes();
    }

    public boolean hasRoutes(SendDestination destination) {
        return !table.isEmpty() && !routesOf(destination).isEmpty();
    }

    /**
     * The destinations that store a message, each once. Missing targets are created, so no record group may be open.
     *
     * @return the source first, unless the message is diverted. A destination follows all that lead to it, because it
     *     gets no copy of a duplicate that all of those have dropped
     */
    public List<SendDestination> resolve(SendDestination source, StoredMessage message, HeapBudget heap)
            throws RequestRejectedException {
        if (!hasRoutes(source) || ImportTargets.areNamedBy(message)) {
            return source.alone();
        }
        QueueName name = source.isQueue() ? QueueName.ofQueue(source.nameText()) : QueueName.ofTopic(source.nameText());
        List<Hop> hops = new ArrayList<>(List.of(new Hop(source)));
        Map<QueueName, Hop> seen = new HashMap<>(Map.of(name, hops.getFirst()));
        for (int i = 0; i < hops.size(); i++) {
            Hop hop = hops.get(i);
            for (ExpandedRoute route : routesOf(hop.destination)) {
                if (takes(route, message)) {
                    hop.isDiverted |= route.isDivert();
                    for (QueueName target : route.targets()) {
                        if (!seen.containsKey(target)) {
                            checkCount(source, seen.size());
                            seen.put(target, new Hop(findOrCreate(target, heap)));
                            hops.add(seen.get(target));
                        }
                        seen.get(target).predecessors.add(hop);
                    }
                }
            }
        }
        // The source stays first even in a cycle.
        hops.getFirst().predecessors.clear();
        List<SendDestination> storing = new ArrayList<>();
        hops.forEach(hop -> hop.addAfterPredecessors(storing));
        checkLength(source, storing.size() - 1, message.length());
        // An edited export can bring in a cycle of diverts, which must not lose the message.
        return storing.isEmpty() || storing.equals(source.alone()) ? source.alone() : storing;
    }

    private static boolean takes(ExpandedRoute route, StoredMessage message) {
        return route.selector() == null
                || route.selector().matches(message.buffer(), message.offset(), message.length());
    }

    /**
     * The destinations to which every way of a message from its source leads through one of {@code stops}. All are
     * URIs.
     */
    Set<String> reachedOnlyThrough(Set<String> stops, String source, StoredMessage message) {
        Set<String> reached = reached(source, message, Set.of());
        reached.removeAll(reached(source, message, stops));
        return reached;
    }

    /** Creates no destination, so a record group may be open. */
    private Set<String> reached(String source, StoredMessage message, Set<String> stops) {
        Set<String> seen = new HashSet<>(Set.of(source));
        Deque<String> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            String uri = open.poll();
            SendDestination destination = stops.contains(uri) ? null : find(uri);
            for (ExpandedRoute route : destination == null ? List.<ExpandedRoute>of() : routesOf(destination)) {
                if (takes(route, message)) {
                    route.targets().stream()
                            .map(QueueName::uri)
                            .filter(seen::add)
                            .forEach(open::add);
                }
            }
        }
        return seen;
    }

    /** Null if there is none. The URI may come from a client. */
    private SendDestination find(String uri) {
        String name = uri.replaceFirst("^(queue|topic)://", "");
        MessageQueue queue = uri.startsWith("queue://") ? destinations.findQueue(name) : null;
        Topic topic = uri.startsWith("topic://") ? destinations.findTopic(name) : null;
        if (queue != null) {
            return destinations.sendDestinations().of(queue);
        }
        return topic == null || topic.isPattern()
                ? null
                : destinations.sendDestinations().of(topic);
    }

    private static void checkCount(SendDestination source, int targetCount) throws RequestRejectedException {
        if (targetCount > MAX_TARGETS) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    ReasonTexts.PERMANENT + "routes lead to too many destinations: " + source.describe() + " limit="
                            + MAX_TARGETS);
        }
    }

    private static void checkLength(SendDestination source, int extraCopies, int length)
            throws RequestRejectedException {
        if ((long) extraCopies * length > MAX_EXTRA_LENGTH) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    ReasonTexts.PERMANENT + "routed copies are too large together: " + source.describe() + " copies="
                            + extraCopies + " length=" + length + " limit=" + MAX_EXTRA_LENGTH);
        }
    }

    /** Like a dead-letter queue, a target is created even if auto-creation is disabled. */
    private SendDestination findOrCreate(QueueName target, HeapBudget heap) throws RequestRejectedException {
        String name = target.destination();
        Topic topic = target.isTopic() ? destinations.findTopic(name) : null;
        if (topic != null) {
            return destinations.sendDestinations().of(topic);
        } else if (target.isTopic() || destinations.findQueue(name) == null) {
            heap.charge(HeapBudget.Use.STORAGE, ObjectSizeEstimates.ofDestination(name));
        }
        return target.isTopic()
                ? destinations.sendDestinations().of(destinations.createTopic(name))
                : destinations.sendDestinations().of(destinations.createQueue(name));
    }

    private List<ExpandedRoute> routesOf(SendDestination destination) {
        List<ExpandedRoute> routes = destination.routes(table.version());
        if (routes == null) {
            // A temporary topic is private to its connection, so no wildcard matches it.
            routes = destination.number() == 0 ? List.of() : expand(destination);
            destination.setRoutes(routes, table.version());
        }
        return routes;
    }

    /** Leaves out a route whose wildcards match no queue, so that a divert never discards a message. */
    private List<ExpandedRoute> expand(SendDestination source) {
        List<ExpandedRoute> routes = new ArrayList<>();
        for (RouteTable.Entry entry : table.of(source.nameText(), source.isQueue())) {
            List<QueueName> targets = entry.route().targets().stream()
                    .flatMap(target -> namesOf(target, source.nameText(), destinations))
                    .toList();
            if (!targets.isEmpty()) {
                routes.add(new ExpandedRoute(entry.route().isDivert(), entry.selector(), targets));
            }
        }
        return List.copyOf(routes);
    }

    /**
     * The destinations that may store a message in place of the one to which it is sent, whatever the selectors. They
     * need not exist. A destination without a diverting route stores the message itself, so the search ends there.
     */
    public static Set<QueueName> substitutesOf(QueueName source, DestinationRegistry destinations) {
        RouteTable routes = destinations.policies().routes();
        Set<QueueName> found = new LinkedHashSet<>();
        Deque<QueueName> open = new ArrayDeque<>(List.of(source));
        while (!open.isEmpty() && found.size() <= MAX_TARGETS) {
            QueueName next = open.poll();
            List<RouteTable.Entry> entries = routes.of(next.destination(), !next.isTopic());
            if (entries.stream().anyMatch(entry -> entry.route().isDivert())) {
                entries.stream()
                        .flatMap(entry -> entry.route().targets().stream())
                        .flatMap(target -> namesOf(target, next.destination(), destinations))
                        .filter(found::add)
                        .forEach(open::add);
            }
        }
        return found;
    }

    private static Stream<QueueName> namesOf(Route.Target target, String source, DestinationRegistry destinations) {
        String name = target.nameFor(source);
        if (!NamePattern.isPattern(name)) {
            return Stream.of(target.isQueue() ? QueueName.ofQueue(name) : QueueName.ofTopic(name));
        }
        return destinations.queuesMatching(name, "").map(MessageQueue::fullName);
    }

    /** The message as one of the {@linkplain #resolve resolved} destinations stores it. Valid until the next call. */
    public StoredMessage copyFor(SendDestination target, SendDestination source, StoredMessage message) {
        return target == source
                ? message
                : copier.routed(message, target.nameText(), target.isQueue(), Map.of(ROUTED_FROM, source.uri()));
    }
}
