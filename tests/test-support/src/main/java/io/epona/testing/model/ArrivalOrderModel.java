package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ObservedDelivery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Puts the messages that the broker has added to a queue in this step into the order that it has chosen: among each
 * other, and between the sends of a burst, since a send may evict a message to a dead-letter queue that a route copies
 * the next send to. The sends keep their own order.
 */
final class ArrivalOrderModel {
    /** The rank of a copy that a browser does not see. */
    private static final long UNSEEN = Long.MIN_VALUE;

    private final DestinationTopologyModel topology;

    /**
     * The copies that this step's sends outside of transactions have added, except the first, which precedes all that
     * the broker does.
     */
    private final List<ModelMessageCopy> laterSends = new ArrayList<>();

    private boolean hasSent;

    ArrivalOrderModel(DestinationTopologyModel topology) {
        this.topology = topology;
    }

    /** Notes the copies of one send outside of a transaction. */
    void onSent(List<ModelMessageCopy> copies) {
        if (hasSent) {
            laterSends.addAll(copies);
        }
        hasSent = true;
    }

    void endStep() {
        topology.unordered.clear();
        laterSends.clear();
        hasSent = false;
    }

    /** @param browser lists a queue of the broker */
    void adopt(Function<ModelDestinationName, List<ObservedDelivery>> browser) {
        Map<ModelQueue, List<ModelMessageCopy>> sentByQueue = byQueue(laterSends);
        byQueue(topology.unordered).forEach((queue, added) -> {
            List<ModelMessageCopy> sent = sentByQueue.getOrDefault(queue, List.of());
            if (added.size() + sent.size() > 1) {
                adopt(added, sent, browser.apply(queue.modelDestinationName));
            }
        });
    }

    private static Map<ModelQueue, List<ModelMessageCopy>> byQueue(List<ModelMessageCopy> copies) {
        return copies.stream()
                .filter(copy -> copy.source.spec == null && copy.state != ModelMessageCopy.State.GONE)
                .collect(Collectors.groupingBy(copy -> copy.source, LinkedHashMap::new, Collectors.toList()));
    }

    /**
     * Those that a browser does not see any more were evicted or replaced, so they came before those that took their
     * place.
     */
    private void adopt(List<ModelMessageCopy> added, List<ModelMessageCopy> sent, List<ObservedDelivery> browsed) {
        List<ModelMessageCopy> all = new ArrayList<>(sent);
        all.addAll(added);
        Map<ModelMessageCopy, Long> ranks = ranksOf(all, browsed);
        // Whether a byte limit evicts the last of them depends on its length, so that may have been the longest.
        boolean isByLength =
                topology.policy(added.get(0).source.modelDestinationName).number("maxBytes") > 0;
        Deque<ModelMessageCopy> unplaced = added.stream()
                .sorted(Comparator.<ModelMessageCopy>comparingLong(ranks::get)
                        .thenComparingInt(
                                copy -> isByLength ? copy.message().body().length() : 0))
                .collect(Collectors.toCollection(ArrayDeque::new));
        Deque<Long> orders =
                all.stream().map(copy -> copy.order).sorted().collect(Collectors.toCollection(ArrayDeque::new));
        List<ModelMessageArrival> unseenSends = new ArrayList<>();
        for (ModelMessageCopy copy : sent) {
            while (!unplaced.isEmpty() && ranks.get(unplaced.peek()) < ranks.get(copy)) {
                place(unplaced.remove(), orders.remove(), unseenSends);
            }
            copy.order = orders.remove();
            if (ranks.get(copy) == UNSEEN) {
                unseenSends.add(copy.arrival);
            } else {
                unseenSends.clear();
            }
        }
        unplaced.forEach(copy -> place(copy, orders.remove(), unseenSends));
        all.forEach(copy -> copy.arrival.order = copy.order);
        added.forEach(copy -> copy.arrival.isOrderUnknown |= ranks.get(copy) == UNSEEN);
    }

    private static void place(ModelMessageCopy added, long order, List<ModelMessageArrival> unseenSends) {
        added.order = order;
        added.arrival.unseenSends = List.copyOf(unseenSends);
    }

    /** Each copy's rank in the broker's order of arrival. They are the newest of those that look like them. */
    private static Map<ModelMessageCopy, Long> ranksOf(List<ModelMessageCopy> copies, List<ObservedDelivery> browsed) {
        // One that may look either way must not take the place of a copy that can look only one way.
        Map<String, List<ModelMessageCopy>> byId = copies.stream()
                .sorted(Comparator.comparing(copy -> copy.arrival.isFlagOptional))
                .collect(Collectors.groupingBy(copy -> copy.message().id()));
        Map<ModelMessageCopy, Long> ranks = new HashMap<>();
        for (ObservedDelivery seen : browsed.stream()
                .sorted(Comparator.comparingLong(ObservedDelivery::tag).reversed())
                .toList()) {
            byId.getOrDefault(seen.id(), List.of()).stream()
                    .filter(copy -> !ranks.containsKey(copy) && copy.matches(seen))
                    .findFirst()
                    .ifPresent(copy -> ranks.put(copy, seen.tag()));
        }
        if (ranks.values().stream().anyMatch(rank -> rank < 0)) {
            interleavePriorities(ranks);
        }
        copies.forEach(copy -> ranks.putIfAbsent(copy, UNSEEN));
        return ranks;
    }

    /**
     * The order of delivery shows that of arrival only within a priority. Between priorities, the model's order stays.
     */
    private static void interleavePriorities(Map<ModelMessageCopy, Long> ranks) {
        Map<Integer, Deque<ModelMessageCopy>> byPriority = ranks.keySet().stream()
                .sorted(Comparator.comparingLong(ranks::get))
                .collect(Collectors.groupingBy(
                        copy -> copy.message().priority(), Collectors.toCollection(ArrayDeque::new)));
        List<ModelMessageCopy> inModelOrder =
                ranks.keySet().stream().sorted(ModelMessageCopy.ARRIVAL_ORDER).toList();
        long rank = 0;
        for (ModelMessageCopy place : inModelOrder) {
            ranks.put(byPriority.get(place.message().priority()).remove(), rank++);
        }
    }
}
