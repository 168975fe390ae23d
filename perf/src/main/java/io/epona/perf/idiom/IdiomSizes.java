package io.epona.perf.idiom;

/**
 * The sizes of the idioms.
 *
 * @param selectors the number of consumers with a selector on one destination
 * @param staleReplies the messages in a reply queue that nobody selects
 * @param backlog the messages that a consumer drains at a time
 * @param circulating the messages per forwarding thread. They must exceed a consumer's prefetch, or some threads starve
 */
public record IdiomSizes(int selectors, int staleReplies, int backlog, int circulating) {
    /** The standard sizes, with those that concern selectors multiplied by the scale. */
    public static IdiomSizes scaled(int scale) {
        return new IdiomSizes(500 * scale, 20_000 * scale, 10_000, 1_500);
    }
}
