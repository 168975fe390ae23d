package io.epona.server.http;

/**
 * A class of routes with a {@link HandlerPool} of its own, so that one class cannot starve another. The thread count
 * bounds the heap that its handlers use. Fewer responses are streamed than there are threads, so slow clients never
 * occupy them all.
 */
public enum Workload {
    /** Health probes. */
    HEALTH(4, 0),
    /** Scrapes, which hold a row and up to fifteen samples for each destination. */
    METRICS(3, 2),
    /** Handlers that hold a row for each destination. */
    DESTINATIONS(2, 1),
    /** Handlers that decode messages, which takes up to 100 MiB for one of the maximum size. */
    BROWSE(browseThreads(), browseThreads() / 2),
    /** Handlers that hold at most one page of a report. */
    GENERAL(16, 8);

    private static final long HEAP_PER_BROWSE_THREAD = 256L << 20;
    private static final int MIN_BROWSE_THREADS = 2;
    private static final int MAX_BROWSE_THREADS = 16;

    private final int threads;
    private final int streams;

    Workload(int threads, int streams) {
        this.threads = threads;
        this.streams = streams;
    }

    private static int browseThreads() {
        long affordable = Runtime.getRuntime().maxMemory() / HEAP_PER_BROWSE_THREAD;
        return (int) Math.max(MIN_BROWSE_THREADS, Math.min(MAX_BROWSE_THREADS, affordable));
    }

    int threads() {
        return threads;
    }

    /** How many responses may be streamed at once. */
    int streams() {
        return streams;
    }
}
