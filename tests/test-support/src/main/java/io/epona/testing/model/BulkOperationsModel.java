package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ObservedDelivery;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Models browsing, and the purging, moving and rescheduling of the messages of a queue or subscription. */
public final class BulkOperationsModel {
    private final DestinationTopologyModel topology;

    BulkOperationsModel(DestinationTopologyModel topology) {
        this.topology = topology;
    }

    private Stream<ModelMessageCopy> selected(ModelDestinationName queue, ModelSelector selector) {
        return selected(topology.find(queue).queue, selector);
    }

    private static Stream<ModelMessageCopy> selected(ModelQueue queue, ModelSelector selector) {
        return queue.inDeliveryOrder().stream().filter(copy -> selector.selects(copy.message()));
    }

    public void checkBrowsed(ModelDestinationName queue, ModelSelector selector, List<ObservedDelivery> browsed) {
        checkBrowsed(topology.find(queue).queue, selector, browsed);
    }

    /** A browser sees messages in flight, too, but none that has expired or waits for its first delivery. */
    public void checkBrowsed(ModelQueue queue, ModelSelector selector, List<ObservedDelivery> browsed) {
        List<ModelMessageCopy> expected = selected(queue, selector)
                .filter(copy -> !copy.isExpired(topology.nowMs) && !(copy.isWaiting() && copy.deliveryCount == 0))
                .toList();
        Supplier<String> details = () -> "expected=" + expected + " got=" + browsed;
        ModelViolation.unless(expected.size() == browsed.size(), "browser sees other messages", details);
        for (int i = 0; i < expected.size(); i++) {
            ModelViolation.unless(expected.get(i).matches(browsed.get(i)), "browser sees other messages", details);
            ModelDispatchRules.checkContent(expected.get(i), browsed.get(i));
        }
    }

    private static List<ModelMessageCopy> sweepable(ModelQueue queue, ModelSelector selector, int limit) {
        return selected(queue, selector)
                .filter(copy -> !copy.isInFlight())
                .limit(limit)
                .toList();
    }

    /** @return how many messages it takes */
    public int purge(ModelQueue queue, ModelSelector selector, int limit) {
        List<ModelMessageCopy> taken = sweepable(queue, selector, limit);
        taken.forEach(ModelMessageCopy::remove);
        return taken.size();
    }

    /** Whether a move would stop early, because its target would evict a message for the next one. */
    public boolean stopsAtLimit(
            ModelDestinationName queue, ModelDestinationName target, ModelSelector selector, int limit) {
        List<ModelMessageCopy> wanted = sweepable(topology.find(queue).queue, selector, limit);
        return fitting(wanted, target).size() < wanted.size();
    }

    private List<ModelMessageCopy> fitting(List<ModelMessageCopy> wanted, ModelDestinationName target) {
        return wanted.subList(
                0,
                topology.roomBeforeEviction(
                        target, wanted.stream().map(ModelMessageCopy::message).toList()));
    }

    /** Whether a message that is moved there may make room for the next, by replacing a last value. */
    public boolean makesRoom(ModelDestinationName target) {
        ModelDestinationPolicy policy = topology.policy(target);
        return policy.hasLimit() && policy.evicts() && policy.hasLastValueKey();
    }

    /** @return how many messages it takes */
    public int move(ModelDestinationName queue, ModelDestinationName target, ModelSelector selector, int limit) {
        List<ModelMessageCopy> taken = fitting(sweepable(topology.find(queue).queue, selector, limit), target);
        for (ModelMessageCopy copy : taken) {
            ModelMessage moved = copy.message().movedTo(target, copy.message().expirationMs());
            long dueMs = copy.isWaiting() ? copy.dueMs : 0;
            copy.remove();
            ModelMessageArrival arrival =
                    new ModelMessageArrival(moved, copy.arrival.cause, copy.arrival.isReplayed, dueMs);
            arrival.isFlagOptional = copy.arrival.isFlagOptional;
            arrival.replayedFrom = copy.arrival.replayedFrom;
            topology.publish(arrival, null);
        }
        return taken.size();
    }

    /** Whether the queue has messages that wait for their first delivery. */
    public boolean hasDelayed(ModelDestinationName queue) {
        return selected(queue, ModelSelector.ALL).anyMatch(copy -> copy.state == ModelMessageCopy.State.DELAYED);
    }

    /**
     * @param dueMs 0 for at once, negative to cancel the messages
     * @return how many messages were waiting
     */
    public int reschedule(ModelDestinationName queue, ModelSelector selector, long dueMs) {
        List<ModelMessageCopy> waiting =
                selected(queue, selector).filter(ModelMessageCopy::isWaiting).toList();
        for (ModelMessageCopy copy : waiting) {
            copy.dueMs = Math.max(dueMs, topology.nowMs);
            copy.arrival.dueMs = Math.max(0, dueMs);
            if (dueMs < 0) {
                copy.arrival.isCancelled = true;
                copy.remove();
            }
        }
        return waiting.size();
    }
}
