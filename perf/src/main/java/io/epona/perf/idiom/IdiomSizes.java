package io.epona.perf.idiom;

/**
 * The sizes of the idioms.
 *
 * @param consumers the number of consumers with a selector on one destination, or with a queue each
 * @param staleReplies the messages in a reply queue that nobody selects
 * @param backlog the messages that a consumer drains at a time
 * @param circulating the messages per forwarding thread. They must exceed a consumer's prefetch, or some threads starve
 */
public record IdiomSizes(int consumers, int staleReplies, int backlog, int circulating) {
    /** The standard sizes, with the consumers and stale replies multiplied by the scale. */
    public static IdiomSizes scaled(int scale) {
        return new IdiomSizes(500 * scale, 20_000 * scale, 10_000, 1_500);
    }

    /** The messages of a long transaction, or in a queue that is searched. */
    int deepBacklog() {
        return 3 * backlog;
    }
}
