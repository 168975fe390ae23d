package io.epona.broker.destination.flow;

import io.epona.broker.destination.DestinationSendGate;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** The producers that wait for full or paused destinations, in order of arrival. */
final class SendGateWaiters {
    private final Map<DestinationSendGate, Waiters> byGate = new LinkedHashMap<>();

    /** @param undecided those that wait only until it is known whether they must be rejected */
    private record Waiters(Queue<Runnable> blocked, Queue<Runnable> undecided) {
        int count() {
            return blocked.size() + undecided.size();
        }
    }

    /** @param isRejectable whether to run the attempt also once it is certain to be rejected */
    void await(DestinationSendGate gate, Runnable attempt, boolean isRejectable) {
        Waiters waiters = byGate.computeIfAbsent(gate, _ -> new Waiters(new ArrayDeque<>(1), new ArrayDeque<>(1)));
        (isRejectable && gate.mayReject() ? waiters.undecided() : waiters.blocked()).add(attempt);
    }

    void forget(DestinationSendGate gate, Runnable attempt) {
        Waiters waiters = byGate.get(gate);
        waiters.blocked().remove(attempt);
        waiters.undecided().remove(attempt);
    }

    /** Runs the attempts of each gate in order while it is open. Returns whether there were any. */
    boolean release() {
        if (byGate.isEmpty()) {
            return false;
        }
        boolean isAny = false;
        for (DestinationSendGate gate : List.copyOf(byGate.keySet())) {
            Waiters waiters = byGate.get(gate);
            while (!waiters.undecided().isEmpty() && (gate.isOpen() || gate.isRejecting())) {
                waiters.undecided().remove().run();
                isAny = true;
            }
            while (!waiters.blocked().isEmpty() && gate.isOpen()) {
                waiters.blocked().remove().run();
                isAny = true;
            }
            if (waiters.count() == 0) {
                byGate.remove(gate);
            }
        }
        return isAny;
    }

    int count() {
        return byGate.values().stream().mapToInt(Waiters::count).sum();
    }
}
