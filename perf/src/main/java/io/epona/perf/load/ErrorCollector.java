package io.epona.perf.load;

import java.util.ArrayList;
import java.util.List;

/** Collects the exceptions thrown in the threads of a measurement. Thread-safe. */
final class ErrorCollector {
    private static final int LIMIT = 10;

    private final List<String> texts = new ArrayList<>();

    /** @param who the role of the failed thread */
    synchronized void add(String who, Throwable e) {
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

    synchronized List<String> texts() {
        return List.copyOf(texts);
    }
}
