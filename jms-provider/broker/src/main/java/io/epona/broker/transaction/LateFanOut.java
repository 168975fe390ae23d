package io.epona.broker.transaction;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.backlog.LastValueGrowth;
import io.epona.broker.runtime.ObjectSizeEstimates;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the heap that a commit takes for what has changed since its sends were estimated: a topic may have got more
 * subscriptions, or a last-value key. The sends may be on disk by then, so they are not read again. Event loop only.
 */
final class LateFanOut {
    private final LastValueGrowth lastValues;

    /** Null while nothing has been sent to a topic. */
    private Map<SendDestination, Sends> byTopic;

    /** The amounts that a topic's sends have been charged. */
    private static final class Sends {
        private long count;
        private long entryCount;
        private long indexedEntryCount;
        private int indexCount = Integer.MAX_VALUE;
    }

    LateFanOut(LastValueGrowth lastValues) {
        this.lastValues = lastValues;
    }

    /** @param isIndexed whether the send was added to the estimate of the last values */
    void onSend(SendDestination destination, boolean isIndexed) {
        if (!destination.isQueue()) {
            byTopic = byTopic == null ? new HashMap<>() : byTopic;
            Sends sends = byTopic.computeIfAbsent(destination, _ -> new Sends());
            sends.count++;
            // A message's first entry is charged with its send.
            sends.entryCount += Math.max(1, destination.maxFanOut());
            int indexCount = isIndexed ? destination.maxFanOut() : 0;
            sends.indexedEntryCount += indexCount;
            sends.indexCount = Math.min(sends.indexCount, indexCount);
        }
    }

    long bytes() {
        long bytes = 0;
        if (byTopic != null) {
            for (Map.Entry<SendDestination, Sends> entry : byTopic.entrySet()) {
                bytes += bytes(entry.getKey(), entry.getValue());
            }
        }
        return bytes;
    }

    private long bytes(SendDestination topic, Sends sends) {
        long entryCount = sends.count * topic.maxFanOut();
        long bytes = ObjectSizeEstimates.ENTRY * Math.max(0, entryCount - sends.entryCount);
        int newIndexCount = topic.maxFanOut() - sends.indexCount;
        if (newIndexCount > 0) {
            long newRowCount = Math.max(0, entryCount - sends.indexedEntryCount);
            bytes += lastValues.maxBytes(topic.nameText(), newIndexCount, newRowCount);
        }
        return bytes;
    }

    void clear() {
        byTopic = null;
    }
}
