package io.epona.system.jms.stress;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** What the client has told the application about each message. Thread-safe. */
final class StressLedger {
    /** The outcome of a send or an acknowledgement. */
    enum Outcome {
        CONFIRMED,
        UNKNOWN,
        ROLLED_BACK
    }

    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Integer, Outcome> sent = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> consumed = new ConcurrentHashMap<>();
    private final Set<Integer> possiblyConsumed = ConcurrentHashMap.newKeySet();
    private final Map<Integer, String> deliveries = new ConcurrentHashMap<>();

    /** Records the details of a delivery for failure messages. */
    void onDelivered(int id, String description) {
        deliveries.merge(id, description, (earlier, later) -> earlier + " then " + later);
    }

    int nextId() {
        return lastId.incrementAndGet();
    }

    void onSent(Collection<Integer> ids, Outcome outcome) {
        ids.forEach(id -> sent.put(id, outcome));
    }

    void onConsumed(Collection<Integer> ids, Outcome outcome) {
        if (outcome == Outcome.CONFIRMED) {
            ids.forEach(id -> consumed.merge(id, 1, Integer::sum));
        } else if (outcome == Outcome.UNKNOWN) {
            possiblyConsumed.addAll(ids);
        }
    }

    /** The confirmed messages that nobody can have consumed yet. */
    Set<Integer> outstanding() {
        Set<Integer> ids = sentWith(Outcome.CONFIRMED);
        ids.removeAll(consumed.keySet());
        ids.removeAll(possiblyConsumed);
        return ids;
    }

    private Set<Integer> sentWith(Outcome outcome) {
        Set<Integer> ids = new TreeSet<>(sent.keySet());
        ids.removeIf(id -> sent.get(id) != outcome);
        return ids;
    }

    /** To be called once the queue has been drained. */
    void assertBalanced() {
        assertEquals(Set.of(), outstanding(), "lost");
        Set<Integer> doubled = new TreeSet<>(consumed.keySet());
        doubled.removeIf(id -> consumed.get(id) == 1);
        assertEquals(
                Set.of(),
                doubled,
                () -> "consumed twice: " + doubled.stream().map(deliveries::get).toList());
        Set<Integer> rolledBack = sentWith(Outcome.ROLLED_BACK);
        rolledBack.retainAll(consumed.keySet());
        assertEquals(Set.of(), rolledBack, "rolled back, but delivered");
    }

    @Override
    public String toString() {
        return "confirmed=" + sentWith(Outcome.CONFIRMED).size() + " unknown="
                + sentWith(Outcome.UNKNOWN).size() + " rolledBack="
                + sentWith(Outcome.ROLLED_BACK).size() + " consumed=" + consumed.size();
    }
}
