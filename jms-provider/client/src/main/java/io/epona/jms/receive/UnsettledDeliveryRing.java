package io.epona.jms.receive;

import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * The deliveries that the application has received and whose acknowledgement the broker has not confirmed, in id order.
 * Each takes 16 bytes, since a transaction may consume millions. It is a ring buffer; removal from the middle leaves a
 * hole, which is reclaimed when it reaches either end. Guarded by the session lock.
 */
final class UnsettledDeliveryRing {
    /** A power of two; a session may have thousands of consumers. */
    private static final int INITIAL_CAPACITY = 2;
    /** A larger ring is released when it becomes empty. */
    private static final int IDLE_CAPACITY = 64 * 1024;

    private static final long HOLE = -1;
    /**
     * Flag in the message number for a non-persistent message. With number 0 it marks a message lost in a broker
     * restart.
     */
    private static final long VOLATILE = Long.MIN_VALUE;
    /** Flag for an acknowledged delivery. Message numbers are microsecond timestamps, which use neither flag bit. */
    private static final long ACKNOWLEDGED = 1L << 62;

    /** Pairs of delivery id and message number, adjacent so that they share a cache line. */
    private long[] slots = new long[2 * INITIAL_CAPACITY];
    /**
     * The sequence of the first slot; neither the first nor the last slot is a hole. A slot's index is its sequence
     * modulo the capacity.
     */
    private long head;

    private long tail;
    private int count;
    private int unacknowledgedCount;

    /** Visits each delivery in id order. */
    @FunctionalInterface
    interface Visitor {
        void onDelivery(long id, long messageNumber);
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** See {@link ConsumerDeliveryTracker#touchComponents}. */
    int touch() {
        return (int) slots[0] + count;
    }

    int count() {
        return count;
    }

    int unacknowledgedCount() {
        return unacknowledgedCount;
    }

    /** The ring must not be empty. */
    long firstId() {
        return slots[at(head)];
    }

    /** The ring must not be empty. */
    long lastId() {
        return slots[at(tail - 1)];
    }

    /**
     * Inserts a delivery in id order. That is usually at the end, unless a high-priority message has overtaken it.
     *
     * @param isPersistent whether the message survives a broker restart
     */
    void add(long id, long messageNumber, boolean isPersistent) {
        if (2 * (tail - head) == slots.length) {
            grow();
        }
        long slot = tail++;
        for (; slot > head && slots[at(slot - 1)] > id; slot--) {
            slots[at(slot)] = slots[at(slot - 1)];
            slots[at(slot) + 1] = slots[at(slot - 1) + 1];
        }
        slots[at(slot)] = id;
        slots[at(slot) + 1] = isPersistent ? messageNumber : messageNumber | VOLATILE;
        count++;
        unacknowledgedCount++;
    }

    boolean contains(long id) {
        return find(id) >= 0;
    }

    /** Returns the array index of the delivery, negative if it is absent. */
    private int find(long id) {
        // The last delivery is the common case.
        long slot = tail > head && slots[at(tail - 1)] == id ? tail - 1 : firstNotBefore(id);
        boolean isThere = slot < tail && slots[at(slot)] == id && slots[at(slot) + 1] != HOLE;
        return isThere ? at(slot) : -1;
    }

    /** False if the delivery is absent. */
    boolean isAcknowledged(long id) {
        int at = find(id);
        return at >= 0 && isAcknowledgedAt(at);
    }

    private boolean isAcknowledgedAt(int at) {
        return (slots[at + 1] & ACKNOWLEDGED) != 0;
    }

    /** Marks a delivery as acknowledged; returns false if it is absent or already acknowledged. */
    boolean acknowledge(long id) {
        int at = find(id);
        if (at < 0 || isAcknowledgedAt(at)) {
            return false;
        }
        slots[at + 1] |= ACKNOWLEDGED;
        unacknowledgedCount--;
        return true;
    }

    /** Marks all deliveries as acknowledged, and reports the newly acknowledged ids in order. */
    void acknowledgeAll(LongConsumer onAcknowledged) {
        for (long slot = head; slot < tail && unacknowledgedCount > 0; slot++) {
            int at = at(slot);
            if (!isAcknowledgedAt(at)) {
                slots[at + 1] |= ACKNOWLEDGED;
                unacknowledgedCount--;
                onAcknowledged.accept(slots[at]);
            }
        }
    }

    /** The ring must have an unacknowledged delivery. */
    long firstUnacknowledgedId() {
        long slot = head;
        while (isAcknowledgedAt(at(slot))) {
            slot++;
        }
        return slots[at(slot)];
    }

    void removeUnacknowledged() {
        for (long slot = head; slot < tail && unacknowledgedCount > 0; slot++) {
            if (!isAcknowledgedAt(at(slot))) {
                removeAt(at(slot));
            }
        }
        trim();
    }

    private void removeAt(int at) {
        count--;
        if (!isAcknowledgedAt(at)) {
            unacknowledgedCount--;
        }
        slots[at + 1] = HOLE;
    }

    /**
     * Removes an inclusive range of ids.
     *
     * @return the number of deliveries removed
     */
    int remove(long from, long to) {
        int before = count;
        for (long slot = firstNotBefore(from); slot < tail && slots[at(slot)] <= to; slot++) {
            if (slots[at(slot) + 1] != HOLE) {
                removeAt(at(slot));
            }
        }
        trim();
        return before - count;
    }

    private void trim() {
        while (head < tail && slots[at(head) + 1] == HOLE) {
            head++;
        }
        while (head < tail && slots[at(tail - 1) + 1] == HOLE) {
            tail--;
        }
        if (count == 0) {
            // Reuse the same slots: with thousands of consumers, little of each stays in the CPU cache.
            head = 0;
            tail = 0;
            if (slots.length > 2 * IDLE_CAPACITY) {
                slots = new long[2 * INITIAL_CAPACITY];
            }
        }
    }

    /** Clears the numbers of non-persistent messages, which a restarted broker has lost and may reuse. */
    void loseVolatile() {
        for (long slot = head; slot < tail; slot++) {
            int at = at(slot);
            if (slots[at + 1] < 0 && slots[at + 1] != HOLE) {
                slots[at + 1] &= VOLATILE | ACKNOWLEDGED;
            }
        }
    }

    /** Visits the ids of the deliveries whose numbers {@link #loseVolatile} has cleared. */
    void forEachLostVolatile(LongConsumer visitor) {
        for (long slot = head; slot < tail; slot++) {
            if ((slots[at(slot) + 1] & ~ACKNOWLEDGED) == VOLATILE) {
                visitor.accept(slots[at(slot)]);
            }
        }
    }

    void forEachId(LongConsumer visitor) {
        for (long slot = head; slot < tail; slot++) {
            if (slots[at(slot) + 1] != HOLE) {
                visitor.accept(slots[at(slot)]);
            }
        }
    }

    /** Visits the deliveries whose messages the broker may still have. */
    void forEach(Visitor visitor) {
        for (long slot = head; slot < tail; slot++) {
            int at = at(slot);
            long number = slots[at + 1] & ~(VOLATILE | ACKNOWLEDGED);
            if (slots[at + 1] != HOLE && number != 0) {
                visitor.onDelivery(slots[at], number);
            }
        }
    }

    private long firstNotBefore(long id) {
        long low = head;
        long high = tail;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (slots[at(middle)] < id) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The array index of a slot's id; the message number follows it. */
    private int at(long slot) {
        return 2 * (int) slot & (slots.length - 1);
    }

    /** Doubles the capacity and moves the head to index 0. */
    private void grow() {
        int start = at(head);
        long[] grown = Arrays.copyOfRange(slots, start, start + 2 * slots.length);
        System.arraycopy(slots, 0, grown, slots.length - start, start);
        slots = grown;
        tail -= head;
        head = 0;
    }
}
