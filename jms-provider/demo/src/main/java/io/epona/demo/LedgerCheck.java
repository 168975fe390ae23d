package io.epona.demo;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One check of a ledger: reads every consumer's log, and compares it with what was sent. Single use. */
final class LedgerCheck {
    private static final int EXAMPLE_LIMIT = 5;

    private final List<SentStream> streams;
    private final List<DeliveryLedger.Subscription> subscriptions;
    private final List<List<SentBatch.Entry>> unknownTransactions;
    /** Whether a message reached any consumer, by stream and sequence. */
    private final Map<SentStream, boolean[]> arrived = new HashMap<>();

    private final List<String> examples = new ArrayList<>();
    private long consumed;
    private long lost;
    private long duplicated;
    private long reordered;
    private long phantom;
    private long torn;

    LedgerCheck(
            List<SentStream> streams,
            List<DeliveryLedger.Subscription> subscriptions,
            List<List<SentBatch.Entry>> unknownTransactions) {
        this.streams = streams;
        this.subscriptions = subscriptions;
        this.unknownTransactions = unknownTransactions;
        streams.forEach(stream -> arrived.put(stream, new boolean[stream.count()]));
    }

    LedgerFindings run() {
        for (DeliveryLedger.Subscription subscription : subscriptions) {
            checkSubscription(subscription);
        }
        for (SentStream stream : streams) {
            if (subscriptions.stream().noneMatch(s -> s.destination().equals(stream.destination()))) {
                checkUnheard(stream);
            }
        }
        unknownTransactions.forEach(this::checkWhole);
        return new LedgerFindings(
                streams.stream().mapToLong(SentStream::count).sum(),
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
        Map<Integer, StreamTally> tallies = new HashMap<>();
        boolean isShared = subscription.logs().size() > 1;
        for (SentStream stream : streams) {
            if (stream.destination().equals(subscription.destination())) {
                tallies.put(stream.id(), new StreamTally(stream, isShared));
            }
        }
        // A requeued message may arrive after its successors, at any consumer; so collect all requeues before checking
        // the order.
        for (ReceivedLog log : subscription.logs()) {
            log.read(new ReturnReader(tallies));
        }
        for (ReceivedLog log : subscription.logs()) {
            tallies.values().forEach(StreamTally::beginLog);
            log.read(new DeliveryReader(subscription, tallies));
        }
        tallies.values().forEach(tally -> checkConfirmed(subscription, tally));
    }

    private void checkConfirmed(DeliveryLedger.Subscription subscription, StreamTally tally) {
        SentStream stream = tally.stream();
        for (int sequence = 0; sequence < stream.count(); sequence++) {
            if (tally.consumedCount(sequence) > 1) {
                duplicated += tally.consumedCount(sequence) - 1;
                example("duplicated", subscription, stream.name(sequence));
            } else if (stream.outcome(sequence) == SendOutcome.CONFIRMED && !tally.mayBeConsumed(sequence)) {
                lost++;
                example("lost", subscription, stream.name(sequence));
            }
            arrived.get(stream)[sequence] |= tally.mayBeConsumed(sequence);
        }
    }

    private void checkUnheard(SentStream stream) {
        for (int sequence = 0; sequence < stream.count(); sequence++) {
            if (stream.outcome(sequence) == SendOutcome.CONFIRMED) {
                lost++;
            }
        }
    }

    private void checkWhole(List<SentBatch.Entry> transaction) {
        long arrivedCount = transaction.stream()
                .filter(entry -> arrived.get(entry.stream())[entry.sequence()])
                .count();
        if (arrivedCount != 0 && arrivedCount != transaction.size()) {
            torn++;
            SentBatch.Entry first = transaction.get(0);
            addExample("torn: arrived=" + arrivedCount + " sent=" + transaction.size() + " first: "
                    + first.stream().name(first.sequence()));
        }
    }

    private long countOutcomes(SendOutcome outcome) {
        long count = 0;
        for (SentStream stream : streams) {
            for (int sequence = 0; sequence < stream.count(); sequence++) {
                count += stream.outcome(sequence) == outcome ? 1 : 0;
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
    private record ReturnReader(Map<Integer, StreamTally> tallies) implements ReceivedLog.Reader {
        @Override
        public void delivery(int stream, int sequence, DeliverySettlement settlement) {
            StreamTally tally = tallies.get(stream);
            if (settlement != DeliverySettlement.CONSUMED && tally != null && tally.wasSent(sequence)) {
                tally.addReturn(sequence, settlement);
            }
        }

        @Override
        public void settled(DeliverySettlement settlement) {
            // A return is a return whatever else was settled with it.
        }
    }

    /** Checks each delivery of one log. */
    private final class DeliveryReader implements ReceivedLog.Reader {
        private final DeliveryLedger.Subscription subscription;
        private final Map<Integer, StreamTally> tallies;

        DeliveryReader(DeliveryLedger.Subscription subscription, Map<Integer, StreamTally> tallies) {
            this.subscription = subscription;
            this.tallies = tallies;
        }

        @Override
        public void delivery(int stream, int sequence, DeliverySettlement settlement) {
            StreamTally tally = tallies.get(stream);
            consumed += settlement == DeliverySettlement.CONSUMED ? 1 : 0;
            if (tally == null || !tally.wasSent(sequence)) {
                phantom++;
                example("never sent", subscription, "stream=" + stream + " sequence=" + sequence);
                return;
            }
            String name = tally.stream().name(sequence);
            if (tally.stream().outcome(sequence) == SendOutcome.ROLLED_BACK) {
                phantom++;
                example("rolled back", subscription, name);
            }
            if (tally.isOutOfOrder(sequence)) {
                reordered++;
                example("reordered", subscription, name);
            }
            if (settlement != DeliverySettlement.CONSUMED && tally.isConsumedHere(sequence)) {
                duplicated++;
                example("delivered again", subscription, name);
            }
            tally.addDelivery(sequence, settlement);
        }

        @Override
        public void settled(DeliverySettlement settlement) {
            if (settlement != DeliverySettlement.CONSUMED) {
                tallies.values().forEach(StreamTally::endReturn);
            }
        }
    }
}
