package io.epona.broker.destination.backlog;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.DestinationLimits;
import java.util.List;

/**
 * The size from which a wildcard subscription sorts its messages by topic. Below it, no topic can be near its limit, so
 * the subscription's totals stand in for the counts of each topic, at no cost for each.
 */
record SortThreshold(long messages, long bytes) {
    /** For a queue whose messages are always sorted. */
    static final SortThreshold NONE = new SortThreshold(0, 0);

    /** Producers send synchronously this close to a limit, and the totals must not make them. */
    private static final long NEAR_MESSAGES = 1_000;

    private static final long NEAR_BYTES = 4 * 1024 * 1024;

    /** Leaves half of the lowest limit for the time that sorting takes. An age limit needs sorting at any size. */
    static SortThreshold below(List<DestinationLimits> limits) {
        long messages = Long.MAX_VALUE;
        long bytes = Long.MAX_VALUE;
        for (DestinationLimits each : limits) {
            if (each.maxAgeMs() > 0) {
                return NONE;
            }
            messages = Math.min(messages, below(each.maxMessages(), NEAR_MESSAGES));
            bytes = Math.min(bytes, below(each.maxBytes(), NEAR_BYTES));
        }
        return new SortThreshold(messages, bytes);
    }

    private static long below(long limit, long near) {
        return limit == 0 ? Long.MAX_VALUE : limit / 2 - near;
    }

    boolean isReachedBy(MessageQueue queue) {
        return queue.messageCount() >= messages || queue.byteCount() >= bytes;
    }
}
