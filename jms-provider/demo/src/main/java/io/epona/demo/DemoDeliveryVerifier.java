package io.epona.demo;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One check of a ledger: reads every consumer's log, and compares it with what was sent. Single use. */
final class DemoDeliveryVerifier {
    private static final int EXAMPLE_LIMIT = 5;

    private final List<DemoSentMessages> streams;
    private final List<DemoDeliveryLedger.Subscription> subscriptions;
    private final List<List<DemoSentTransaction.Entry>> unknownTransactions;
    /** Whether a message reached any consumer, by stream and sequence. */
    private final Map<DemoSentMessages, boolean[]> arrived = new HashMap<>();

    private final List<String> examples = new ArrayList<>();
    private long consumed;
    private long lost;
    private long duplicated;
    private long reordered;
    private long phantom;
    private long torn;

    DemoDeliveryVerifier(
            List<DemoSentMessages> streams,
            List<DemoDeliveryLedger.Subscription> subscriptions,
            List<List<DemoSentTransaction.Entry>> unknownTransactions) {
        this.streams = streams;
        this.subscriptions = subscriptions;
        this.unknownTransactions = unknownTransactions;
        streams.forEach(stream -> arrived.put(stream, new boolean[stream.count()]));
    }

    DemoVerificationResult run() {
        for (DemoDeliveryLedger.Subscription subscription : subscriptions) {
            checkSubscription(subscription);
        }
        for (DemoSentMessages stream : streams) {
            if (subscriptions.stream().noneMatch(s -> s.destination().equals(stream.destination()))) {
                checkUnheard(stream);
            }
        }
        unknownTransactions.forEach(this::checkWhole);
        return new DemoVerificationResult(
                streams.stream().mapToLong(DemoSentMessages::count).sum(),
                countOutcomes(DemoSendOutcome.CONFIRMED),
                countOutcomes(DemoSendOutcome.ROLLED_BACK),
                countOutcomes(DemoSendOutcome.UNKNOWN),
                consumed,
                lost,
                duplicated,
                reordered,
                phantom,
                torn,
                List.copyOf(examples));
    }

    private void checkSubscription(DemoDeliveryLedger.Subscription subscription) {
        Map<Integer, DemoDeliveryCounter> tallies = new HashMap<>();
        boolean isShared = subscription.logs().size() > 1;
        for (DemoSentMessages stream : streams) {
            if (stream.destination().equals(subscription.destination())) {
                tallies.put(stream.id(), new DemoDeliveryCounter(stream, isShared));
            }
        }
        // A requeued message may arrive after its successors, at any consumer; so collect all requeues before checking
        // the order.
        for (DemoReceivedMessages log : subscription.logs()) {
            log.read(new ReturnReader(tallies));
        }
        for (DemoReceivedMessages log : subscription.logs()) {
            tallies.values().forEach(DemoDeliveryCounter::beginLog);
            log.read(new DeliveryReader(subscription, tallies));
        }
        tallies.values().forEach(tally -> checkConfirmed(subscription, tally));
    }

    private void checkConfirmed(DemoDeliveryLedger.Subscription subscription, DemoDeliveryCounter tally) {
        DemoSentMessages stream = tally.stream();
        for (int sequence = 0; sequence < stream.count(); sequence++) {
            if (tally.consumedCount(sequence) > 1) {
                duplicated += tally.consumedCount(sequence) - 1;
                example("duplicated", subscription, stream.name(sequence));
            } else if (stream.outcome(sequence) == DemoSendOutcome.CONFIRMED && !tally.mayBeConsumed(sequence)) {
                lost++;
                example("lost", subscription, stream.name(sequence));
            }
            arrived.get(stream)[sequence] |= tally.mayBeConsumed(sequence);
        }
    }

    private void checkUnheard(DemoSentMessages stream) {
        for (int sequence = 0; sequence < stream.count(); sequence++) {
            if (stream.outcome(sequence) == DemoSendOutcome.CONFIRMED) {
                lost++;
            }
        }
    }

    private void checkWhole(List<DemoSentTransaction.Entry> transaction) {
        long arrivedCount = transaction.stream()
                .filter(entry -> arrived.get(entry.stream())[entry.sequence()])
                .count();
        if (arrivedCount != 0 && arrivedCount != transaction.size()) {
            torn++;
            DemoSentTransaction.Entry first = transaction.get(0);
            addExample("torn: arrived=" + arrivedCount + " sent=" + transaction.size() + " first: "
                    + first.stream().name(first.sequence()));
        }
    }

    private long countOutcomes(DemoSendOutcome outcome) {
        long count = 0;
        for (DemoSentMessages stream : streams) {
            for (int sequence = 0; sequence < stream.count(); sequence++) {
                count += stream.outcome(sequence) == outcome ? 1 : 0;
            }
        }
        return count;
    }

    private void example(String fault, DemoDeliveryLedger.Subscription subscription, String message) {
        addExample(fault + ": " + message + " subscription=" + subscription.name());
    }

    private void addExample(String example) {
        if (examples.size() < EXAMPLE_LIMIT) {
            examples.add(example);
        }
    }

    /** Collects the requeued messages. */
    private record ReturnReader(Map<Integer, DemoDeliveryCounter> tallies) implements DemoReceivedMessages.Reader {
        @Override
        public void delivery(int stream, int sequence, DemoDeliveryOutcome settlement) {
            DemoDeliveryCounter tally = tallies.get(stream);
            if (settlement != DemoDeliveryOutcome.CONSUMED && tally != null && tally.wasSent(sequence)) {
                tally.addReturn(sequence, settlement);
            }
        }

        @Override
        public void settled(DemoDeliveryOutcome settlement) {
            // A return is a return whatever else was settled with it.
        }
    }

    /** Checks each delivery of one log. */
    private final class DeliveryReader implements DemoReceivedMessages.Reader {
        private final DemoDeliveryLedger.Subscription subscription;
        private final Map<Integer, DemoDeliveryCounter> tallies;

        DeliveryReader(DemoDeliveryLedger.Subscription subscription, Map<Integer, DemoDeliveryCounter> tallies) {
            this.subscription = subscription;
            this.tallies = tallies;
        }

        @Override
        public void delivery(int stream, int sequence, DemoDeliveryOutcome settlement) {
            DemoDeliveryCounter tally = tallies.get(stream);
            consumed += settlement == DemoDeliveryOutcome.CONSUMED ? 1 : 0;
            if (tally == null || !tally.wasSent(sequence)) {
                phantom++;
                example("never sent", subscription, "stream=" + stream + " sequence=" + sequence);
                return;
            }
            String name = tally.stream().name(sequence);
            if (tally.stream().outcome(sequence) == DemoSendOutcome.ROLLED_BACK) {
                phantom++;
                example("rolled back", subscription, name);
            }
            if (tally.isOutOfOrder(sequence)) {
                reordered++;
                example("reordered", subscription, name);
            }
            if (settlement != DemoDeliveryOutcome.CONSUMED && tally.isConsumedHere(sequence)) {
                duplicated++;
                example("delivered again", subscription, name);
            }
            tally.addDelivery(sequence, settlement);
        }

        @Override
        public void settled(DemoDeliveryOutcome settlement) {
            if (settlement != DemoDeliveryOutcome.CONSUMED) {
                tallies.values().forEach(DemoDeliveryCounter::endReturn);
            }
        }
    }
}
