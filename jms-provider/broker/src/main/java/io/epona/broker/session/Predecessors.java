package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The disconnected clients that a new consumer may have to {@linkplain PredecessorWait wait for}, by queue and
 * selector, so that a lookup does not grow with their number. Event loop only.
 *
 * <p>Selectors are compared as text. Consumers with different selectors usually divide a queue between them, as the
 * requesters on a shared reply queue do, so they do not wait for each other.
 */
public final class Predecessors {
    /** How long after a loss a new consumer waits at most, whatever the grace period is. */
    private static final long MAX_WAIT_MS = 5_000;

    private final BrokerEventLoop loop;
    private final Map<MessageQueue, Map<String, NavigableMap<Long, Absence>>> lostByQueue = new HashMap<>();
    private final Map<MessageQueue, Absence> restartByQueue = new HashMap<>();

    /** The number of consumers that are connected, and do not wait. */
    private final Map<Selection, Integer> competitorCounts = new HashMap<>();

    private long lossCount;

    /** The messages of a queue that match a selector; all of them if it is empty. */
    record Selection(MessageQueue queue, String selector) {}

    Predecessors(BrokerEventLoop loop) {
        this.loop = loop;
    }

    /** The time without a client that holds messages, or without those that a queue awaits after a restart. */
    final class Absence {
        private final long number = ++lossCount;
        private final long deadlineNs = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS);
        private final Set<Runnable> listeners = new LinkedHashSet<>();
        private final Runnable endGracePeriod;
        private Set<Selection> held;

        private Absence(Set<Selection> held, Runnable endGracePeriod) {
            this.held = held;
            this.endGracePeriod = endGracePeriod;
        }

        private long remainingMs() {
            long remainingNs = deadlineNs - loop.nanoTime();
            return remainingNs <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(remainingNs - 1) + 1;
        }

        /**
         * Called when the client has resumed or is being closed. May be repeated. The listeners run in the next duty
         * cycle, when its messages have been requeued.
         */
        void end() {
            held.forEach(selection -> remove(selection, number));
            held = Set.of();
            if (!listeners.isEmpty()) {
                loop.schedule(0, () -> List.copyOf(listeners).forEach(Runnable::run));
            }
        }

        /** Runs a task once, when this absence has ended or is overdue. */
        BrokerEventLoop.Timer await(Runnable task) {
            return new Listener(task);
        }

        private final class Listener implements Runnable, BrokerEventLoop.Timer {
            private final BrokerEventLoop.Timer deadline = loop.schedule(remainingMs(), this);
            private final Runnable task;

            Listener(Runnable task) {
                this.task = task;
                listeners.add(this);
            }

            @Override
            public void run() {
                if (listeners.contains(this)) {
                    cancel();
                    task.run();
                }
            }

            @Override
            public void cancel() {
                listeners.remove(this);
                deadline.cancel();
            }
        }
    }

    /** @param endGracePeriod closes the client's connection, unless that has a socket again */
    Absence onLost(Set<Selection> held, Runnable endGracePeriod) {
        Absence absence = new Absence(held, endGracePeriod);
        for (Selection selection : held) {
            lostByQueue
                    .computeIfAbsent(selection.queue(), _ -> new LinkedHashMap<>())
                    .computeIfAbsent(selection.selector(), _ -> new TreeMap<>())
                    .put(absence.number, absence);
        }
        return absence;
    }

    private void remove(Selection selection, long number) {
        Map<String, NavigableMap<Long, Absence>> bySelector = lostByQueue.get(selection.queue());
        NavigableMap<Long, Absence> absences = bySelector.get(selection.selector());
        absences.remove(number);
        if (absences.isEmpty()) {
            bySelector.remove(selection.selector());
        }
        if (bySelector.isEmpty()) {
            lostByQueue.remove(selection.queue());
        }
    }

    /** Notes that a queue awaits its former consumers after a restart, until the returned task has run. */
    public Runnable onRestart(MessageQueue queue) {
        Absence absence = new Absence(Set.of(), () -> {});
        restartByQueue.put(queue, absence);
        return () -> {
            restartByQueue.remove(queue);
            absence.end();
        };
    }

    void countCompetitors(Selection selection, int change) {
        competitorCounts.merge(selection, change, (count, added) -> count + added == 0 ? null : count + added);
    }

    /** The number of the latest loss. */
    long lastLoss() {
        return lossCount;
    }

    /**
     * Returns an absence that a new consumer must wait for, or null. Ends the grace period of the clients that it would
     * have to wait for beyond the limit.
     *
     * @param lastLoss later losses do not count, so that a client that comes and goes cannot prolong the wait
     */
    Absence next(Selection wanted, long lastLoss) {
        Absence restart = restartByQueue.get(wanted.queue());
        if (restart != null) {
            // Such a queue delivers nothing, so neither selectors nor competitors matter.
            return restart.remainingMs() > 0 ? restart : null;
        }
        Absence lost = findLost(wanted, lastLoss);
        while (lost != null && lost.remainingMs() == 0) {
            lost.end();
            lost.endGracePeriod.run();
            lost = findLost(wanted, lastLoss);
        }
        return lost;
    }

    /** Prefers the latest loss, so that a consumer is not woken for each of many clients. */
    private Absence findLost(Selection wanted, long lastLoss) {
        MessageQueue queue = wanted.queue();
        Map<String, NavigableMap<Long, Absence>> bySelector = lostByQueue.get(queue);
        if (bySelector == null || hasCompetitor(queue, "") || hasCompetitor(queue, wanted.selector())) {
            return null;
        }
        for (String selector : wanted.selector().isEmpty() ? bySelector.keySet() : List.of(wanted.selector(), "")) {
            NavigableMap<Long, Absence> absences = bySelector.get(selector);
            Map.Entry<Long, Absence> latest = absences == null ? null : absences.floorEntry(lastLoss);
            if (latest != null && !hasCompetitor(queue, selector)) {
                return latest.getValue();
            }
        }
        return null;
    }

    private boolean hasCompetitor(MessageQueue queue, String selector) {
        return competitorCounts.containsKey(new Selection(queue, selector));
    }
}
