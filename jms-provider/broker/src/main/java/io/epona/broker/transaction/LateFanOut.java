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

    /** The least that the estimates of a topic's sends have assumed. */
    private static final class Sends {
        private long count;
        private int queueCount = Integer.MAX_VALUE;
        private boolean wasIndexed = true;
    }

    LateFanOut(LastValueGrowth lastValues) {
        this.lastValues = lastValues;
    }

    /** @param isIndexed whether the send was added to the estimate of the last values */
    void onSend(SendDestination destination, boolean isIndexed) {
        if (!destination.isQueue()) {
            byTopic = byTopic == null ? new HashMap<>() : byTopic;
            Sends sends = byTopic.computeIfAbsent(destination, topic -> new Sends());
            sends.count++;
            sends.queueCount = Math.min(sends.queueCount, destination.maxFanOut());
            sends.wasIndexed &= isIndexed;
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
        // A message's first entry was charged with its send.
        long newEntries = sends.count * Math.max(0, topic.maxFanOut() - Math.max(1, sends.queueCount));
        long newIndexes = Math.max(0, topic.maxFanOut() - (sends.wasIndexed ? sends.queueCount : 0));
        return ObjectSizeEstimates.ENTRY * newEntries
                + (newIndexes == 0 ? 0 : newIndexes * lastValues.maxBytesPerQueue(topic.nameText(), sends.count));
    }

    void clear() {
        byTopic = null;
    }
}
