package io.epona.server.http;

import io.epona.protocol.Protocol;

/**
 * A class of routes with a {@link HttpHandlerPool} of its own, so that one class cannot starve another. The thread
 * count bounds the heap that its handlers use. Fewer responses are streamed than there are threads, so slow clients
 * never occupy them all.
 */
public enum HttpRouteCategory {
    /** Health probes. */
    HEALTH(4, 0),
    /** Scrapes, which hold about 1 KiB for each destination that has series of its own. */
    METRICS(threadsForHeap(), threadsForHeap() / 2),
    /** Handlers that hold a row for each destination. */
    DESTINATIONS(2, 1),
    /** Handlers that hold a decoded message, which takes up to three times its size. */
    BROWSE(threadsForHeap(), threadsForHeap() / 2),
    /** Handlers that hold at most one page of a report. */
    GENERAL(16, 8);

    private static final long HEAP_PER_THREAD = 256L << 20;
    private static final int MIN_THREADS = 2;
    private static final int MAX_THREADS = 8;

    private final int threads;
    private final int streams;

    HttpRouteCategory(int threads, int streams) {
        this.threads = threads;
        this.streams = streams;
    }

    private static int threadsForHeap() {
        long affordable = Runtime.getRuntime().maxMemory() / HEAP_PER_THREAD;
        return (int) Math.max(MIN_THREADS, Math.min(MAX_THREADS, affordable));
    }

    /** @param messageLimit the broker's; above the default, its heap has room to browse only a few messages at once */
    int threads(int messageLimit) {
        return this == BROWSE && messageLimit > Protocol.MAX_MESSAGE_LENGTH ? MIN_THREADS : threads;
    }

    /** How many responses may be streamed at once. */
    int streams(int messageLimit) {
        return Math.min(streams, threads(messageLimit) / 2);
    }
}
