package io.epona.broker.session;

import io.epona.broker.delivery.Deliveries;
import io.epona.broker.delivery.Returns;
import io.epona.broker.destination.Terms;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueConsumer;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/** A non-durable subscription, which exists as long as it has an open consumer. */
final class VolatileSubscription implements Pace.Subscriber {
    private final Terms terms;
    private final MessageQueue queue;
    private final Deliveries deliveries;
    private final Runnable onEnd;
    /** The consumers, including closed ones that still have messages in flight. */
    private final Set<QueueConsumer> members = new LinkedHashSet<>();

    /** Supplies the number of the last historical message; null if the subscription did not start in history. */
    private LongSupplier pastEnd;

    private boolean isEnded;
    /**
     * Non-transacted acknowledgements in the current interval, its start, and the count for the previous interval; see
     * {@link Pace}.
     */
    private long taken;

    private long takenSinceNs;
    private long takenBefore;

    /** @param onEnd runs after the subscription has been removed from its topic */
    VolatileSubscription(Terms terms, MessageQueue queue, Deliveries deliveries, Runnable onEnd) {
        this.terms = terms;
        this.queue = queue;
        this.deliveries = deliveries;
        this.onEnd = onEnd;
    }

    /** Marks messages up to a number as historical. That number is known once the subscription has caught up. */
    void beginInThePast(LongSupplier newPastEnd) {
        pastEnd = newPastEnd;
        deliveries.setPatient(queue, true);
    }

    /** Whether a message is historical and must be marked as replayed. */
    boolean isOfThePast(long number) {
        if (pastEnd != null && number > pastEnd.getAsLong()) {
            // Requeued messages keep their position, so a few historical ones may still follow.
            deliveries.setPatient(queue, false);
            return false;
        }
        return pastEnd != null;
    }

    Terms terms() {
        return terms;
    }

    MessageQueue queue() {
        return queue;
    }

    void join(QueueConsumer consumer) {
        members.add(consumer);
    }

    void leave(QueueConsumer consumer) {
        members.remove(consumer);
    }

    /** Counts messages acknowledged outside transactions. */
    void onTaken(long count) {
        taken += count;
    }

    @Override
    public long takes(long nowNs, long spanNs) {
        long passedNs = nowNs - takenSinceNs;
        if (passedNs >= spanNs) {
            takenBefore = (long) ((double) taken * spanNs / passedNs);
            taken = 0;
            takenSinceNs = nowNs;
        }
        return takenBefore;
    }

    /** Whether the subscription has ended and its queue is discarded. */
    boolean isEnded() {
        return isEnded;
    }

    /** Ends the subscription if the consumer that has just closed was the last. */
    void onClosed() {
        if (queue.consumerCount() == 0) {
            terms.topic().remove(queue);
            for (QueueConsumer member : members) {
                deliveries.returns().putBack(member, Long.MIN_VALUE, Long.MAX_VALUE, Returns.Reason.UNSEEN);
            }
            members.clear();
            isEnded = true;
            deliveries.discard(queue);
            onEnd.run();
        }
    }
}
