package io.epona.perf.load;

import java.util.ArrayList;
import java.util.List;

/** Collects the exceptions thrown in the threads of a measurement. Thread-safe. */
final class ErrorCollector {
    static final String PRODUCER = "producer";

    private static final int LIMIT = 10;

    private final List<String> texts = new ArrayList<>();
    private boolean hasOnlyFailedProducers = true;

    /** @param who the role of the failed thread */
    synchronized void add(String who, Throwable e) {
        hasOnlyFailedProducers &= who.equals(PRODUCER);
        // One cause usually fails many threads, so the first few errors are enough.
        if (texts.size() < LIMIT) {
            Throwable root = e;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            texts.add(who + " failed: " + e + (root == e ? "" : " cause=" + root));
        }
    }

    synchronized boolean isEmpty() {
        return texts.isEmpty();
    }

    /** Whether the messages that were sent can still arrive, as they can after a full queue has rejected one. */
    synchronized boolean canReceive() {
        return hasOnlyFailedProducers;
    }

    synchronized List<String> texts() {
        return List.copyOf(texts);
    }
}
