package io.epona.demo;

import java.util.Arrays;

/**
 * The deliveries to one consumer, in order, and how each was settled. Confined to the consumer's thread; others read it
 * only after that thread has ended.
 */
final class ReceivedMessages {
    /** Reads a log from its start. */
    interface Reader {
        void delivery(int stream, int sequence, DeliveryOutcome outcome);

        /** The deliveries since the last call were settled together. */
        void settled(DeliveryOutcome outcome);
    }

    private static final DeliveryOutcome[] SETTLEMENTS = DeliveryOutcome.values();
    private static final int INITIAL_CAPACITY = 1024;
    /** No delivery: a stream's id and a sequence are never negative. */
    private static final long BATCH_END = Long.MIN_VALUE;

    private final DeliveryLedger ledger;
    private long[] entries = new long[INITIAL_CAPACITY];
    private int count;
    private int batchStart;

    ReceivedMessages(DeliveryLedger ledger) {
        this.ledger = ledger;
    }

    /** Notes that the consumer was given a message. It stays open until {@link #settle}. */
    void delivered(int stream, int sequence) {
        append((long) stream << Integer.SIZE | sequence);
    }

    /** Number of deliveries that are not settled. */
    int openCount() {
        return count - batchStart;
    }

    /** Ends all open deliveries together. */
    void settle(DeliveryOutcome outcome) {
        int settledCount = openCount();
        append(BATCH_END + outcome.ordinal());
        batchStart = count;
        ledger.countDelivered(outcome == DeliveryOutcome.CONSUMED ? settledCount : 0);
    }

    /** Reads all that was settled; what is still open is read as unknown. */
    void read(Reader reader) {
        int start = 0;
        while (start < count) {
            int end = start;
            while (end < count && entries[end] >= 0) {
                end++;
            }
            DeliveryOutcome outcome =
                    end < count ? SETTLEMENTS[(int) (entries[end] - BATCH_END)] : DeliveryOutcome.UNKNOWN;
            for (int i = start; i < end; i++) {
                reader.delivery((int) (entries[i] >>> Integer.SIZE), (int) entries[i], outcome);
            }
            reader.settled(outcome);
            start = end + 1;
        }
    }

    private void append(long entry) {
        if (count == entries.length) {
            entries = Arrays.copyOf(entries, 2 * count);
        }
        entries[count++] = entry;
    }
}
