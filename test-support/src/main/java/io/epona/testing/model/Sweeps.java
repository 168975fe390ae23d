package io.epona.testing.model;

import io.epona.testing.driver.Address;
import io.epona.testing.driver.Delivery;
import io.epona.testing.driver.Message;
import io.epona.testing.driver.Selector;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Models browsing, and the purging, moving and rescheduling of a queue's messages. */
public final class Sweeps {
    private final Topology topology;

    Sweeps(Topology topology) {
        this.topology = topology;
    }

    private Stream<Copy> selected(Address queue, Selector selector) {
        return topology.find(queue).queue.inDeliveryOrder().stream().filter(copy -> selector.selects(copy.message()));
    }

    /** A browser sees messages in flight, too, but none that has expired or waits for its first delivery. */
    public void checkBrowsed(Address queue, Selector selector, List<Delivery> browsed) {
        List<Copy> expected = selected(queue, selector)
                .filter(copy -> !copy.isExpired(topology.nowMs) && !(copy.isWaiting() && copy.deliveryCount == 0))
                .toList();
        Supplier<String> details = () -> "expected=" + expected + " got=" + browsed;
        Violation.unless(expected.size() == browsed.size(), "browser sees other messages", details);
        for (int i = 0; i < expected.size(); i++) {
            Violation.unless(expected.get(i).matches(browsed.get(i)), "browser sees other messages", details);
            DispatchRules.checkContent(expected.get(i), browsed.get(i));
        }
    }

    private List<Copy> sweepable(Address queue, Selector selector, int limit) {
        return selected(queue, selector)
                .filter(copy -> !copy.isInFlight())
                .limit(limit)
                .toList();
    }

    /** @return how many messages it takes */
    public int purge(Address queue, Selector selector, int limit) {
        List<Copy> taken = sweepable(queue, selector, limit);
        taken.forEach(Copy::remove);
        return taken.size();
    }

    /** @return how many messages it takes */
    public int move(Address queue, Address target, Selector selector, int limit) {
        List<Copy> taken = sweepable(queue, selector, limit);
        for (Copy copy : taken) {
            Message moved = copy.message().movedTo(target, copy.message().expirationMs());
            long dueMs = copy.isWaiting() ? copy.dueMs : 0;
            copy.remove();
            Arrival arrival = new Arrival(moved, copy.arrival.cause, copy.arrival.isReplayed, dueMs);
            arrival.isMarkOptional = copy.arrival.isMarkOptional;
            topology.publish(arrival, null);
        }
        return taken.size();
    }

    /** Whether the queue has messages that wait for their first delivery. */
    public boolean hasDelayed(Address queue) {
        return selected(queue, Selector.ALL).anyMatch(copy -> copy.state == Copy.State.DELAYED);
    }

    /**
     * @param dueMs 0 for at once, negative to cancel the messages
     * @return how many messages were waiting
     */
    public int reschedule(Address queue, Selector selector, long dueMs) {
        List<Copy> waiting = selected(queue, selector).filter(Copy::isWaiting).toList();
        for (Copy copy : waiting) {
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
