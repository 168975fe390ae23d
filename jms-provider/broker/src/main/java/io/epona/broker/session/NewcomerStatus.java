package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Whether a connection is new to a queue, so that it may {@linkplain ConsumerSuccession take over} from a disconnected
 * client. For one grace period after it has reconnected, it is merely the first to return from an outage that the
 * others probably share. For as long after it has closed a consumer, it is a live competitor that polls with a new
 * consumer each time. Event loop only.
 */
public final class NewcomerStatus {
    private final LongSupplier nanoTime;
    private final long graceNs;

    /** By queue number: when the connection last closed a consumer, oldest first. */
    private final Map<Integer, Long> closedNs = new LinkedHashMap<>();

    private long reconnectedNs;

    NewcomerStatus(LongSupplier nanoTime, int graceMs) {
        this.nanoTime = nanoTime;
        graceNs = TimeUnit.MILLISECONDS.toNanos(graceMs);
        reconnectedNs = nanoTime.getAsLong() - graceNs;
    }

    public void onReconnected() {
        reconnectedNs = nanoTime.getAsLong();
    }

    /** Called for each closed consumer of a durable queue. */
    void onConsumerClosed(MessageQueue queue) {
        closedNs.remove(queue.number());
        for (Iterator<Long> times = closedNs.values().iterator(); times.hasNext() && !isRecent(times.next()); ) {
            times.remove();
        }
        closedNs.put(queue.number(), nanoTime.getAsLong());
    }

    boolean isNewTo(MessageQueue queue) {
        Long lastClosedNs = closedNs.get(queue.number());
        return !isRecent(reconnectedNs) && (lastClosedNs == null || !isRecent(lastClosedNs));
    }

    private boolean isRecent(long timeNs) {
        return nanoTime.getAsLong() - timeNs < graceNs;
    }
}
