package io.epona.demo;

import java.util.Arrays;

/**
 * The messages of one producer to one destination, numbered from 0. Confined to the producer's thread; others read it
 * only after that thread has ended.
 */
final class SentMessages {
    private static final SendOutcome[] OUTCOMES = SendOutcome.values();
    private static final int INITIAL_CAPACITY = 1024;
    /** At destinations whose names end so, what a producer sends is a group. */
    static final String GROUPS = ".groups";

    private final DeliveryLedger ledger;
    private final int id;
    private final String producer;
    private final String destination;
    private byte[] outcomes = new byte[INITIAL_CAPACITY];
    private int count;

    SentMessages(DeliveryLedger ledger, int id, String producer, String destination) {
        this.ledger = ledger;
        this.id = id;
        this.producer = producer;
        this.destination = destination;
    }

    int id() {
        return id;
    }

    String destination() {
        return destination;
    }

    /** Whether its messages belong to one group, so that their order holds at whatever consumers. */
    boolean isGroup() {
        return destination.endsWith(GROUPS);
    }

    /** Number of messages sent, whatever became of them. */
    int count() {
        return count;
    }

    /** Notes that a message is about to be sent; until it is settled its outcome is unknown. */
    int next() {
        if (count == outcomes.length) {
            outcomes = Arrays.copyOf(outcomes, 2 * count);
        }
        ledger.countSent();
        return count++;
    }

    void settle(int sequence, SendOutcome outcome) {
        assert outcome(sequence) == SendOutcome.UNKNOWN : "settled twice: " + name(sequence);
        outcomes[sequence] = (byte) outcome.ordinal();
        if (outcome == SendOutcome.CONFIRMED) {
            ledger.countConfirmed(destination);
        }
    }

    SendOutcome outcome(int sequence) {
        return OUTCOMES[outcomes[sequence]];
    }

    /** A message's name in a report. */
    String name(int sequence) {
        return "producer=" + producer + " destination=" + destination + " sequence=" + sequence;
    }
}
