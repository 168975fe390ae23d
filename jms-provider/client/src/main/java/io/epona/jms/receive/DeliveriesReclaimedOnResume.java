package io.epona.jms.receive;

import java.util.Arrays;
import java.util.BitSet;

/** A snapshot of the deliveries that a consumer reclaims on a resume, in id order. It is sent in one or more frames. */
final class DeliveriesReclaimedOnResume {
    static final DeliveriesReclaimedOnResume NONE = new DeliveriesReclaimedOnResume(0);

    private final long[] ids;
    private final long[] messageNumbers;
    private final BitSet rolledBack = new BitSet();
    private int count;

    DeliveriesReclaimedOnResume(int capacity) {
        ids = new long[capacity];
        messageNumbers = new long[capacity];
    }

    void add(long id, long messageNumber) {
        ids[count] = id;
        messageNumbers[count] = messageNumber;
        count++;
    }

    void add(InboundDelivery delivery) {
        add(delivery.id(), delivery.messageNumber());
    }

    /** Marks the deliveries in this inclusive range of ids as ones that the client will not consume. */
    void markRolledBack(long from, long to) {
        int found = Arrays.binarySearch(ids, 0, count, from);
        for (int i = found < 0 ? -found - 1 : found; i < count && ids[i] <= to; i++) {
            rolledBack.set(i);
        }
    }

    boolean isRolledBack(int index) {
        return rolledBack.get(index);
    }

    int count() {
        return count;
    }

    long id(int index) {
        return ids[index];
    }

    long messageNumber(int index) {
        return messageNumbers[index];
    }

    /** The deliveries from index {@code from} up to, but excluding, {@code to}. */
    record Piece(DeliveriesReclaimedOnResume all, int from, int to) {
        int count() {
            return to - from;
        }

        /** The number of deliveries after this batch. */
        int countBehind() {
            return all.count() - to;
        }

        Piece next(int limit) {
            return new Piece(all, to, Math.min(to + limit, all.count()));
        }
    }

    Piece first(int limit) {
        return new Piece(this, 0, Math.min(limit, count));
    }
}
