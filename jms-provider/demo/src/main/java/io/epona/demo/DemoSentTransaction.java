package io.epona.demo;

import java.util.ArrayList;
import java.util.List;

/** The messages of one transaction, which share one outcome. Confined to the producer's thread. */
final class DemoSentTransaction {
    /** One message of the batch. */
    record Entry(DemoSentMessages sent, int sequence) {}

    private final DemoDeliveryLedger ledger;
    private List<Entry> entries = new ArrayList<>();

    DemoSentTransaction(DemoDeliveryLedger ledger) {
        this.ledger = ledger;
    }

    int count() {
        return entries.size();
    }

    /** Notes that a message is about to be sent. */
    int next(DemoSentMessages sent) {
        int sequence = sent.next();
        entries.add(new Entry(sent, sequence));
        return sequence;
    }

    /** Ends the transaction and begins the next one. */
    void settle(DemoSendOutcome outcome) {
        for (Entry entry : entries) {
            entry.sent().settle(entry.sequence(), outcome);
        }
        if (outcome == DemoSendOutcome.UNKNOWN) {
            ledger.addUnknown(entries);
        }
        entries = new ArrayList<>();
    }
}
