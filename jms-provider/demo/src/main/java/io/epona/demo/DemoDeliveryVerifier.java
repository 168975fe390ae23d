package io.epona.demo;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One check of a ledger: reads every consumer's log, and compares it with what was sent. Single use. */
final class DemoDeliveryVerifier {
    private static final int EXAMPLE_LIMIT = 5;

    private final List<SentMessages> streams;
    private final List<DeliveryLedger.Subscription> subscriptions;
    private final List<List<SentTransaction.Entry>> unknownTransactions;
    /** Whether a message reached any consumer, by stream and sequence. */
    private final Map<SentMessages, boolean[]> arrived = new HashMap<>();

    private final List<String> examples = new ArrayList<>();
    private long consumed;
    private long lost;
    private long duplicated;
    private long reordered;
    private long phantom;
    private long torn;

    DemoDeliveryVerifier(
            List<SentMessages> streams,
            List<DeliveryLedger.Subscription> subscriptions,
            List<List<SentTransaction.Entry>> unknownTransactions) {
        this.streams = streams;
        this.subscriptions = subscriptions;
        this.unknownTransactions = unknownTransactions;
        streams.forEach(sent -> arrived.put(sent, new boolean[sent.count()]));
    }

    VerificationResult run() {
        for (DeliveryLedger.Subscription subscription : subscriptions) {
            checkSubscription(subscription);
        }
        for (SentMessages sent : streams) {
            if (subscriptions.stream().noneMatch(s -> s.destination().equals(sent.destination()))) {
                checkUnheard(sent);
            }
        }
        unknownTransactions.forEach(this::checkWhole);
        return new VerificationResult(
                streams.stream().mapToLong(SentMessages::count).sum(),
                countOutcomes(SendOutcome.CONFIRMED),
                countOutcomes(SendOutcome.ROLLED_BACK),
                countOutcomes(SendOutcome.UNKNOWN),
                consumed,
                lost,
                duplicated,
                reordered,
                phantom,
                torn,
                List.copyOf(examples));
    }

    private void checkSubscription(DeliveryLedger.Subscription subscription) {
        Map<Integer, DeliveryCounter> tallies = new HashMap<>();
        boolean isShared = subscription.logs().size() > 1;
        for (SentMessages sent : streams) {
            if (sent.destination().equals(subscription.destination())) {
                tallies.put(sent.id(), new DeliveryCounter(sent, isShared));
            }
        }
        // A requeued message may arrive after its successors, at any consumer; so collect all requeues before checking
        // the order.
        for (ReceivedMessages received : subscription.logs()) {
            received.read(new ReturnReader(tallies));
        }
        for (ReceivedMessages received : subscription.logs()) {
            tallies.values().forEach(DeliveryCounter::beginLog);
            received.read(new DeliveryReader(subscription, tallies));
        }
        tallies.values().forEach(tally -> checkConfirmed(subscription, tally));
    }

    private void checkConfirmed(DeliveryLedger.Subscription subscription, DeliveryCounter tally) {
        SentMessages sent = tally.sent();
        for (int sequence = 0; sequence < sent.count(); sequence++) {
            if (tally.consumedCount(sequence) > 1) {
                duplicated += tally.consumedCount(sequence) - 1;
                example("duplicated", subscription, sent.name(sequence));
            } else if (sent.outcome(sequence) == SendOutcome.CONFIRMED && !tally.mayBeConsumed(sequence)) {
                lost++;
                example("lost", subscription, sent.name(sequence));
            }
            arrived.get(sent)[sequence] |= tally.mayBeConsumed(sequence);
        }
    }

    private void checkUnheard(SentMessages sent) {
        for (int sequence = 0; sequence < sent.count(); sequence++) {
            if (sent.outcome(sequence) == SendOutcome.CONFIRMED) {
                lost++;
            }
        }
    }

    private void checkWhole(List<SentTransaction.Entry> transaction) {
        long arrivedCount = transaction.stream()
                .filter(entry -> arrived.get(entry.sent())[entry.sequence()])
                .count();
        if (arrivedCount != 0 && arrivedCount != transaction.size()) {
            torn++;
            SentTransaction.Entry first = transaction.get(0);
            addExample("torn: arrived=" + arrivedCount + " sent=" + transaction.size() + " first: "
                    + first.sent().name(first.sequence()));
        }
    }

    private long countOutcomes(SendOutcome outcome) {
        long count = 0;
        for (SentMessages sent : streams) {
            for (int sequence = 0; sequence < sent.count(); sequence++) {
                count += sent.outcome(sequence) == outcome ? 1 : 0;
            }
        }
        return count;
    }

    private void example(String fault, DeliveryLedger.Subscription subscription, String message) {
        addExample(fault + ": " + message + " subscription=" + subscription.name());
    }

    private void addExample(String example) {
        if (examples.size() < EXAMPLE_LIMIT) {
            examples.add(example);
        }
    }

    /** Collects the requeued messages. */
    private record ReturnReader(Map<Integer, DeliveryCounter> tallies) implements ReceivedMessages.Reader {
        @Override
        public void delivery(int stream, int sequence, DeliveryOutcome deliveryOutcome) {
            DeliveryCounter tally = tallies.get(stream);
            if (deliveryOutcome != DeliveryOutcome.CONSUMED && tally != null && tally.wasSent(sequence)) {
                tally.addReturn(sequence, deliveryOutcome);
            }
        }

        @Override
        public void settled(DeliveryOutcome deliveryOutcome) {
            // A return is a return whatever else was settled with it.
        }
    }

    /** Checks each delivery of one log. */
    private final class DeliveryReader implements ReceivedMessages.Reader {
        private final DeliveryLedger.Subscription subscription;
        private final Map<Integer, DeliveryCounter> tallies;

        DeliveryReader(DeliveryLedger.Subscription subscription, Map<Integer, DeliveryCounter> tallies) {
            this.subscription = subscription;
            this.tallies = tallies;
        }

        @Override
        public void delivery(int stream, int sequence, DeliveryOutcome deliveryOutcome) {
            DeliveryCounter tally = tallies.get(stream);
            consumed += deliveryOutcome == DeliveryOutcome.CONSUMED ? 1 : 0;
            if (tally == null || !tally.wasSent(sequence)) {
                phantom++;
                example("never sent", subscription, "stream=" + stream + " sequence=" + sequence);
                return;
            }
            String name = tally.sent().name(sequence);
            if (tally.sent().outcome(sequence) == SendOutcome.ROLLED_BACK) {
                phantom++;
                example("rolled back", subscription, name);
            }
            if (tally.isOutOfOrder(sequence)) {
                reordered++;
                example("reordered", subscription, name);
            }
            if (deliveryOutcome != DeliveryOutcome.CONSUMED && tally.isConsumedHere(sequence)) {
                duplicated++;
                example("delivered again", subscription, name);
            }
            tally.addDelivery(sequence, deliveryOutcome);
        }

        @Override
        public void settled(DeliveryOutcome deliveryOutcome) {
            if (deliveryOutcome != DeliveryOutcome.CONSUMED) {
                tallies.values().forEach(DeliveryCounter::endReturn);
            }
        }
    }
}
