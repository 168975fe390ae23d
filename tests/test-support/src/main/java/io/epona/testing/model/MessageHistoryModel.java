package io.epona.testing.model;

import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSelector;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Models replay, seek, and subscriptions that start from history. */
public final class MessageHistoryModel {
    private final DestinationTopologyModel topology;

    MessageHistoryModel(DestinationTopologyModel topology) {
        this.topology = topology;
    }

    private List<ModelMessageArrival> since(ModelDestinationName modelDestinationName, long fromMs) {
        return topology.find(modelDestinationName).history.stream()
                .filter(arrival -> !arrival.isCancelled && arrival.timeMs >= fromMs)
                .sorted(Comparator.comparingLong(arrival -> arrival.order))
                .toList();
    }

    /** Whether the order of all arrivals since a time is known. */
    public boolean isOrderKnown(ModelDestinationName modelDestinationName, long fromMs) {
        return since(modelDestinationName, fromMs).stream()
                .noneMatch(arrival -> arrival.isOrderUnknown || !arrival.unseenSends.isEmpty());
    }

    /** Whether the broker must still have the log since a time, so that it has no gap to report. */
    public boolean isRetained(ModelDestinationName modelDestinationName, long fromMs) {
        ModelDestination destination = topology.find(modelDestinationName);
        boolean isAll = destination.retainedFromOrder != Long.MAX_VALUE
                && destination.history.stream().allMatch(arrival -> arrival.order >= destination.retainedFromOrder);
        return fromMs <= ModelConsumerSpec.START
                ? isAll && destination.outgrownUntilMs == 0
                : isAll && fromMs > Math.max(destination.retainedSinceMs, destination.outgrownUntilMs);
    }

    /** An upper bound of the bytes that all destinations retain. Each is limited by its own policy alone. */
    public long maxRetainedLength() {
        long total = 0;
        for (ModelDestination destination : topology.destinations.values()) {
            LongSummaryStatistics lengths = destination.history.stream()
                    .mapToLong(ModelDestination::maxLength)
                    .summaryStatistics();
            long limit = topology.policy(destination.modelDestinationName).number("retentionBytes");
            if (hasRetention(destination.modelDestinationName) && lengths.getCount() > 0) {
                // History expires in parts, so somewhat more than the limit may be kept.
                total += limit == 0 ? lengths.getSum() : Math.min(lengths.getSum(), 2 * limit + lengths.getMax());
            }
        }
        return total;
    }

    public boolean hasRetention(ModelDestinationName modelDestinationName) {
        ModelDestinationPolicy policy = topology.policy(modelDestinationName);
        return policy.number("retentionMs") + policy.number("retentionBytes") > 0;
    }

    /** The broker may have dropped any of the history so far. */
    public void forgetRetention() {
        for (ModelDestination destination : topology.destinations.values()) {
            if (destination.retainedFromOrder != Long.MAX_VALUE) {
                destination.retainedFromOrder = topology.lastOrder + 1;
                destination.retainedSinceMs = topology.nowMs;
            }
        }
    }

    /**
     * Whether new properties would apply limits or a last-value key to a message whose arrival time the manual leaves
     * open: one that was delayed, and already due when its subscription got it from history.
     */
    public boolean wouldRestrictOpenArrival(ModelDestinationName modelDestinationName, Map<String, String> changes) {
        ModelDestinationPolicy policy = topology.policy(modelDestinationName).with(changes);
        return (policy.hasLimit() || policy.hasLastValueKey())
                && topology.sourcesOf(modelDestinationName).stream()
                        .flatMap(source -> source.copies.stream())
                        .anyMatch(copy -> copy.wasDueInHistory);
    }

    public List<ModelMessage> messages(ModelDestinationName modelDestinationName) {
        return since(modelDestinationName, 0).stream()
                .map(arrival -> arrival.message)
                .toList();
    }

    /**
     * @param toMs 0 for until now
     * @return the number of replayed messages
     */
    public int replay(
            ModelDestinationName source, ModelDestinationName target, ModelSelector selector, long fromMs, long toMs) {
        List<ModelMessageArrival> replayed = replayable(source, selector, fromMs, toMs);
        for (ModelMessageArrival arrival : replayed) {
            ModelMessageArrival copy =
                    new ModelMessageArrival(arrival.message.movedTo(target, 0), arrival.cause, true, arrival.dueMs);
            copy.replayedFrom = source;
            topology.publish(copy, null);
        }
        return replayed.size();
    }

    /** Whether a replay would stop before its first message, because its target would evict another. */
    public boolean hasNoRoom(
            ModelDestinationName source, ModelDestinationName target, ModelSelector selector, long fromMs, long toMs) {
        List<ModelMessage> wanted = replayable(source, selector, fromMs, toMs).stream()
                .map(arrival -> arrival.message)
                .toList();
        return !wanted.isEmpty() && topology.roomBeforeEviction(target, wanted) == 0;
    }

    private List<ModelMessageArrival> replayable(
            ModelDestinationName source, ModelSelector selector, long fromMs, long toMs) {
        return since(source, fromMs).stream()
                .filter(arrival -> (toMs == 0 || arrival.timeMs < toMs) && selector.selects(arrival.message))
                .filter(arrival -> !source.equals(arrival.replayedFrom))
                .toList();
    }

    private List<ModelMessageArrival> lacking(ModelQueue subscription, long fromMs) {
        Set<ModelMessageArrival> present =
                subscription.copies.stream().map(copy -> copy.arrival.original).collect(Collectors.toSet());
        return since(subscription.modelDestinationName, fromMs).stream()
                .filter(arrival -> subscription.spec.selector().selects(arrival.message) && !present.contains(arrival))
                .toList();
    }

    /**
     * Moves a subscription to a point in its topic's history.
     *
     * @param fromMs as in {@link ModelConsumerSpec}
     * @param limit replay at most this many of the newest messages, since a broker has only what it has retained
     */
    public void seek(ModelQueue subscription, long fromMs, long limit) {
        if (fromMs == ModelConsumerSpec.NOW) {
            subscription.clear();
            return;
        }
        List<ModelMessageArrival> lacking = lacking(subscription, fromMs);
        if (lacking.isEmpty()) {
            subscription.inDeliveryOrder().stream()
                    .filter(copy -> copy.arrival.timeMs < fromMs && !copy.isWaiting())
                    .forEach(ModelMessageCopy::remove);
        }
        lacking.stream()
                .skip(Math.max(0, lacking.size() - limit))
                .map(arrival -> topology.add(arrival.repeated(), subscription))
                .forEach(copy -> {
                    copy.arrivalMs = Math.max(copy.arrival.timeMs, copy.dueMs);
                    copy.wasDueInHistory = copy.dueMs != 0 && !copy.isWaiting();
                });
    }
}
