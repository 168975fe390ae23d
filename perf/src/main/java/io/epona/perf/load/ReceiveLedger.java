package io.epona.perf.load;

import io.epona.perf.workload.MessagePlan;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records which messages one consumer received, how often and in which order. Written by the consumer's thread. Other
 * threads may call {@link #received} at any time, and the rest only after the consumer has stopped.
 */
final class ReceiveLedger {
    private static final long NONE = -1;

    private final MessagePlan plan;
    private final int part;
    private final BitSet[] seen;
    /** The last sequence by destination, then by producer and lane. Null until a destination's first message. */
    private final long[][] lastSequenceByDestination;

    private final BitSet groups = new BitSet();
    private final AtomicLong received = new AtomicLong();
    /** Messages received in the open transaction, by producer. Tracked only if disconnects can roll it back. */
    private final BitSet[] open;

    private long doubled;
    private long openDoubled;
    private long reordered;
    private long misrouted;
    private long damaged;
    private long foreign;

    /**
     * @param part the partition that the consumer's selector matches
     * @param producers the number of producers
     */
    ReceiveLedger(MessagePlan plan, int part, int producers) {
        this.plan = plan;
        this.part = part;
        seen = new BitSet[producers];
        Arrays.setAll(seen, i -> new BitSet());
        open = new BitSet[producers];
        Arrays.setAll(open, i -> new BitSet());
        lastSequenceByDestination = new long[plan.destinationCount()][];
    }

    /** Records a message of this run that was received from the destination {@code destination}. */
    void accept(int producer, long sequence, int destination) {
        received.lazySet(received.get() + 1);
        if (producer < 0 || producer >= seen.length || sequence < 0 || sequence > Integer.MAX_VALUE) {
            damaged++;
            return;
        }
        int index = (int) sequence;
        if (seen[producer].get(index)) {
            doubled++;
            openDoubled++;
            return;
        }
        seen[producer].set(index);
        if (plan.hasDisconnects()) {
            open[producer].set(index);
        }
        if (plan.destinationIndex(sequence) != destination || plan.hasParts() && plan.part(sequence) != part) {
            misrouted++;
        }
        if (plan.hasGroups()) {
            groups.set(plan.group(sequence));
        }
        // Messages prefetched by a disconnected client may be redelivered to another one out of order.
        if (!plan.hasDisconnects()) {
            checkOrder(producer, sequence, destination);
        }
    }

    /** Marks the messages of the open transaction as consumed. */
    void commit() {
        for (BitSet messages : open) {
            messages.clear();
        }
        openDoubled = 0;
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
        long count = openDoubled;
        for (int producer = 0; producer < open.length; producer++) {
            seen[producer].andNot(open[producer]);
            count += open[producer].cardinality();
        }
        received.lazySet(received.get() - count);
        doubled -= openDoubled;
        commit();
        return true;
    }

    private void checkOrder(int producer, long sequence, int destination) {
        long[] last = lastSequenceByDestination[destination];
        if (last == null) {
            last = new long[seen.length * plan.lanes()];
            Arrays.fill(last, NONE);
            lastSequenceByDestination[destination] = last;
        }
        int lane = producer * plan.lanes() + plan.lane(sequence);
        if (sequence < last[lane]) {
            reordered++;
        } else {
            last[lane] = sequence;
        }
    }

    /** Counts a message of this run whose body differs from what was sent. */
    void acceptDamaged() {
        damaged++;
    }

    /** Counts a message from another run or program. */
    void acceptForeign() {
        foreign++;
    }

    /** The number of this run's messages received so far. Thread-safe. */
    long received() {
        return received.get();
    }

    BitSet seen(int producer) {
        return seen[producer];
    }

    int part() {
        return part;
    }

    BitSet groups() {
        return groups;
    }

    long doubled() {
        return doubled;
    }

    long reordered() {
        return reordered;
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
