package io.epona.perf.load;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.perf.workload.MessagePlan;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checks one consumer's messages against the plan, and enters them in the ledger. Written by the consumer's thread.
 * Other threads may call {@link #received} at any time, and the rest only after the consumer has stopped.
 */
final class ReceiptCheck {
    private final MessagePlan plan;
    private final int part;
    private final ReceivedMessages log;
    private final BitSet groups = new BitSet();

    /**
     * By destination, the end of its range of lanes; 0 until its first message, since a consumer may see only a few.
     */
    private final int[] laneEnds;

    private int laneCount;

    /** With disconnects, this includes the messages of the open transaction. */
    private final AtomicLong receivedWithOpen = new AtomicLong();

    private long misrouted;
    private long damaged;
    private long foreign;

    /** @param part the partition that the consumer's selector matches */
    ReceiptCheck(MessagePlan plan, int part, ReceivedMessages log) {
        this.plan = plan;
        this.part = part;
        this.log = log;
        laneEnds = new int[plan.destinationCount()];
    }

    /** Records a message of this measurement that was received from the destination {@code destination}. */
    void accept(int producer, long sequence, int destination) {
        // The ledger reports a negative sequence as never sent.
        int index = sequence >= 0 && sequence <= Integer.MAX_VALUE ? (int) sequence : -1;
        int lane = index < 0 ? ReceivedMessages.UNORDERED : checkRouting(sequence, destination);
        if (plan.hasDisconnects()) {
            // Messages prefetched by a disconnected client may be redelivered to another one out of order.
            log.delivered(producer, index, ReceivedMessages.UNORDERED);
            receivedWithOpen.lazySet(receivedWithOpen.get() + 1);
        } else {
            log.consumed(producer, index, plan.isOrdered() ? lane : ReceivedMessages.UNORDERED);
        }
    }

    /** Returns the message's lane. */
    private int checkRouting(long sequence, int destination) {
        if (plan.destinationIndex(sequence) != destination || plan.hasParts() && plan.part(sequence) != part) {
            misrouted++;
        }
        if (plan.hasGroups()) {
            groups.set(plan.group(sequence));
        }
        if (laneEnds[destination] == 0) {
            laneCount += plan.lanes();
            laneEnds[destination] = laneCount;
        }
        return laneEnds[destination] - 1 - plan.lane(sequence);
    }

    /** Marks the messages of the open transaction as consumed. */
    void commit() {
        log.settle(DeliveryOutcome.CONSUMED);
    }

    /**
     * Forgets the messages of the open transaction, which must now be redelivered to some consumer.
     *
     * @return false if they were not tracked, because the workload has no disconnects
     */
    boolean rollBack() {
        if (!plan.hasDisconnects()) {
            return false;
        }
        receivedWithOpen.lazySet(receivedWithOpen.get() - log.openCount());
        log.settle(DeliveryOutcome.RETURNED);
        return true;
    }

    /** Counts a message of this measurement whose body differs from what was sent. */
    void acceptDamaged() {
        damaged++;
    }

    /** Counts a message from another measurement or program. */
    void acceptForeign() {
        foreign++;
    }

    /** The number of this measurement's messages received so far. Thread-safe. */
    long received() {
        return plan.hasDisconnects() ? receivedWithOpen.get() : log.consumedCount();
    }

    BitSet groups() {
        return groups;
    }

    long misrouted() {
        return misrouted;
    }

    long damaged() {
        return damaged;
    }

    long foreign() {
        return foreign;
    }
}
