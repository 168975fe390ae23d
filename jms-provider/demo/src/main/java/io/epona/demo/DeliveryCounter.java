package io.epona.demo;

/** Counts one subscription's deliveries of one stream during a ledger check. */
final class DeliveryCounter {
    private static final byte RETURNED = 1;
    private static final byte MAY_BE_CONSUMED = 2;

    private final SentMessages sent;
    private final boolean isShared;
    private final byte[] flags;
    private final int[] consumedCounts;
    /** Number of the log that consumed each message last. */
    private final int[] consumers;

    private int log;
    /** The latest sequence that the consumer whose log is being read was given, -1 if none. */
    private int latest;
    /** The lowest sequence that the current batch requeues. */
    private int lowestReturned;

    /**
     * @param isShared whether the subscription has several consumers, so that a message that one requeues may reach
     *     another after its successors
     */
    DeliveryCounter(SentMessages sent, boolean isShared) {
        this.sent = sent;
        this.isShared = isShared && !sent.isGroup();
        flags = new byte[sent.count()];
        consumedCounts = new int[sent.count()];
        consumers = new int[sent.count()];
    }

    SentMessages sent() {
        return sent;
    }

    boolean wasSent(int sequence) {
        return sequence >= 0 && sequence < flags.length;
    }

    /** Number of times the message was consumed in the logs read so far. */
    int consumedCount(int sequence) {
        return consumedCounts[sequence];
    }

    /**
     * Whether the consumer whose log is being read has consumed it before. If another consumed it, this one may have
     * requeued it earlier: their logs do not show which came first.
     */
    boolean isConsumedHere(int sequence) {
        return consumers[sequence] == log;
    }

    /** Whether it was consumed, or may have been by an acknowledgement whose response was lost. */
    boolean mayBeConsumed(int sequence) {
        return consumedCounts[sequence] > 0 || (flags[sequence] & MAY_BE_CONSUMED) != 0;
    }

    void addReturn(int sequence, DeliveryOutcome outcome) {
        flags[sequence] |= RETURNED;
        if (outcome == DeliveryOutcome.UNKNOWN) {
            flags[sequence] |= MAY_BE_CONSUMED;
        }
    }

    void beginLog() {
        log++;
        latest = -1;
        lowestReturned = Integer.MAX_VALUE;
    }

    /** Whether a later message arrived before this one. One that was consumed before is a duplicate, not reordered. */
    boolean isOutOfOrder(int sequence) {
        boolean mayComeLate = isShared && (flags[sequence] & RETURNED) != 0;
        return sequence < latest && consumedCounts[sequence] == 0 && !mayComeLate;
    }

    void addDelivery(int sequence, DeliveryOutcome outcome) {
        latest = Math.max(latest, sequence);
        if (outcome == DeliveryOutcome.CONSUMED) {
            consumedCounts[sequence]++;
            consumers[sequence] = log;
        } else {
            lowestReturned = Math.min(lowestReturned, sequence);
        }
    }

    /** After a return the consumer gets the same messages again, from the first. */
    void endReturn() {
        if (lowestReturned != Integer.MAX_VALUE) {
            latest = lowestReturned - 1;
            lowestReturned = Integer.MAX_VALUE;
        }
    }
}
