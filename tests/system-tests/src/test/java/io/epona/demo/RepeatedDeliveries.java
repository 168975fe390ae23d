package io.epona.demo;

import java.util.HashSet;
import java.util.Set;

/** Counts the deliveries that a gateway's consumers get more than once. Thread-safe. */
final class RepeatedDeliveries {
    private final Set<Long> seen = new HashSet<>();
    private final Set<Long> seenSinceOutage = new HashSet<>();
    private final Set<String> seenMessageIds = new HashSet<>();
    private volatile boolean isOutage;
    private int maxDeliveryCount;
    private long repeats;
    private long unflaggedRepeats;

    /** Returns whether this is the message's first delivery. */
    synchronized boolean count(int stream, int sequence, boolean isRedelivered, int deliveryCount) {
        long id = (long) stream << Integer.SIZE | sequence;
        if (!isOutage && !seenSinceOutage.add(id) && !isRedelivered) {
            unflaggedRepeats++;
        }
        maxDeliveryCount = Math.max(maxDeliveryCount, deliveryCount);
        boolean isFirst = seen.add(id);
        repeats += isFirst ? 0 : 1;
        return isFirst;
    }

    /** Requires a repeat of this very message to be marked as redelivered, also after an outage. */
    synchronized void checkMark(String messageId, boolean isRedelivered) {
        unflaggedRepeats += seenMessageIds.add(messageId) || isRedelivered ? 0 : 1;
    }

    /**
     * An outage may leave repeats that have no flag: a job's result can be sent twice, and a transacted Qpid JMS
     * session may process a message that it has released.
     */
    synchronized void setOutage(boolean isNowOutage) {
        isOutage = isNowOutage;
        seenSinceOutage.clear();
    }

    boolean isOutage() {
        return isOutage;
    }

    synchronized long unflaggedRepeats() {
        return unflaggedRepeats;
    }

    @Override
    public synchronized String toString() {
        return "repeats=" + repeats + " unmarkedRepeats=" + unflaggedRepeats + " maxDeliveryCount=" + maxDeliveryCount;
    }
}
