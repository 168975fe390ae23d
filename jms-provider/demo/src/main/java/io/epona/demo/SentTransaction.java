package io.epona.demo;

import java.util.ArrayList;
import java.util.List;

/** The messages of one transaction, which share one outcome. Confined to the producer's thread. */
final class SentTransaction {
    /** One message of the batch. */
    record Entry(SentMessages sent, int sequence) {}

    private final DeliveryLedger ledger;
    private List<Entry> entries = new ArrayList<>();

    SentTransaction(DeliveryLedger ledger) {
        this.ledger = ledger;
    }

    int count() {
        return entries.size();
    }

    /** Notes that a message is about to be sent. */
    int next(SentMessages sent) {
        int sequence = sent.next();
        entries.add(new Entry(sent, sequence));
        return sequence;
    }

    /** Ends the transaction and begins the next one. */
    void settle(SendOutcome outcome) {
        for (Entry entry : entries) {
            entry.sent().settle(entry.sequence(), outcome);
        }
        if (outcome == SendOutcome.UNKNOWN) {
            ledger.addUnknown(entries);
        }
        entries = new ArrayList<>();
    }
}
