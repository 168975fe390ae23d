package io.epona.jms.receive;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Deliveries of one priority that have arrived together for one consumer, in id order. The event loop fills it without
 * a lock; from then on it is guarded by the session lock, and never grows.
 */
final class DeliveryBatch {
    /** Its elements never change once they are set, so that a {@link DeliveryRun} can read them without the lock. */
    private InboundDelivery[] deliveries;

    private int start;
    private int end;
    private long bytes;
    private int priority;
    private boolean hasGroups;

    DeliveryBatch(InboundDelivery first) {
        deliveries = new InboundDelivery[1];
        priority = first.priority();
        append(first);
    }

    void append(InboundDelivery delivery) {
        if (end == deliveries.length) {
            deliveries = Arrays.copyOf(deliveries, 4 * end);
        }
        deliveries[end++] = delivery;
        bytes += delivery.length();
        hasGroups |= delivery.isInGroup();
    }

    /** Removes the first delivery. The batch must not be empty. */
    InboundDelivery poll() {
        InboundDelivery delivery = deliveries[start++];
        bytes -= delivery.length();
        return delivery;
    }

    /** Returns a batch of the deliveries that pass the test; null if none does. */
    DeliveryBatch filter(Predicate<InboundDelivery> isKept) {
        DeliveryBatch kept = null;
        for (InboundDelivery delivery : remaining()) {
            if (!isKept.test(delivery)) {
                continue;
            } else if (kept == null) {
                kept = new DeliveryBatch(delivery);
                kept.priority = priority;
            } else {
                kept.append(delivery);
            }
        }
        return kept;
    }

    /** A view of the deliveries that have not been removed. */
    List<InboundDelivery> remaining() {
        return Arrays.asList(deliveries).subList(start, end);
    }

    /** Returns a run of the first deliveries, within both limits. */
    DeliveryRun run(int maxCount, long maxBytes) {
        return new DeliveryRun(deliveries, start, Math.min(count(), maxCount), maxBytes);
    }

    int count() {
        return end - start;
    }

    /** The total size of the encoded messages. */
    long bytes() {
        return bytes;
    }

    long firstId() {
        return deliveries[start].id();
    }

    long lastId() {
        return deliveries[end - 1].id();
    }

    long lastMessageNumber() {
        return deliveries[end - 1].messageNumber();
    }

    int priority() {
        return priority;
    }

    boolean hasGroups() {
        return hasGroups;
    }
}
