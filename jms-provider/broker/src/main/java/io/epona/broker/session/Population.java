package io.epona.broker.session;

import io.epona.broker.queue.MessageQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** What all connections have together. Event loop only. */
final class Population {
    /** Many may ask at the same time, and all connections have to be looked at. */
    private static final long KNOWN_NS = TimeUnit.SECONDS.toNanos(1);

    private final Function<MessageQueue, String> finder;
    private int sessions;
    private int consumers;
    private long failedRequests;
    private MessageQueue known;
    private String slowest = "";
    private long knownNs;

    /** @param finder describes the slowest consumer of a queue */
    Population(Function<MessageQueue, String> finder) {
        this.finder = finder;
    }

    void addSessions(int count) {
        sessions += count;
    }

    void addConsumers(int count) {
        consumers += count;
    }

    void onRequestFailed() {
        failedRequests++;
    }

    long failedRequests() {
        return failedRequests;
    }

    int sessions() {
        return sessions;
    }

    int consumers() {
        return consumers;
    }

    /** For errors: which consumer of a queue has not acknowledged anything for the longest time; empty for null. */
    String slowestAt(MessageQueue queue) {
        if (queue == null) {
            return "";
        }
        long nowNs = System.nanoTime();
        if (known != queue || nowNs - knownNs > KNOWN_NS) {
            slowest = " slowestConsumer=" + finder.apply(queue);
            known = queue;
            knownNs = nowNs;
        }
        return slowest;
    }
}
