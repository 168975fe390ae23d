package io.epona.perf.load;

import io.epona.perf.result.DeliveryCheckResult;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.MessagePlan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Compares the sent messages with the received ones after all clients have stopped. */
final class DeliveryVerifier {
    private static final int EXAMPLE_LIMIT = 5;

    private final BenchmarkWorkload workload;
    private final MessagePlan plan;
    private final List<SendLedger> sent;
    private final List<ReceiveLedger> received;
    private final List<String> examples = new ArrayList<>();
    private long lost;
    private long doubled;

    DeliveryVerifier(BenchmarkWorkload workload, List<SendLedger> sent, List<ReceiveLedger> received) {
        this.workload = workload;
        this.sent = sent;
        this.received = received;
        plan = new MessagePlan(workload);
    }

    /** @param errors failures in producer and consumer threads */
    DeliveryCheckResult verify(List<String> errors) {
        // Queue consumers share one copy of each message; each topic subscriber gets its own copy.
        if (workload.destinations().isTopic()) {
            received.forEach(receipts -> verifyCopy(List.of(receipts)));
        } else {
            verifyCopy(received);
        }
        return new DeliveryCheckResult(
                sent.stream().mapToLong(SendLedger::sentCount).sum(),
                sent.stream().mapToLong(SendLedger::inDoubtCount).sum(),
                received.stream().mapToLong(ReceiveLedger::received).sum(),
                lost,
                doubled + received.stream().mapToLong(ReceiveLedger::doubled).sum(),
                received.stream().mapToLong(ReceiveLedger::reordered).sum(),
                received.stream().mapToLong(ReceiveLedger::misrouted).sum(),
                received.stream().mapToLong(ReceiveLedger::damaged).sum(),
                received.stream().mapToLong(ReceiveLedger::foreign).sum(),
                splitGroups(),
                List.copyOf(examples),
                List.copyOf(errors));
    }

    private void verifyCopy(List<ReceiveLedger> sharers) {
        for (int producer = 0; producer < sent.size(); producer++) {
            BitSet union = new BitSet();
            long arrivals = 0;
            for (ReceiveLedger receipts : sharers) {
                union.or(receipts.seen(producer));
                arrivals += receipts.seen(producer).cardinality();
            }
            doubled += arrivals - union.cardinality();
            countLost(producer, union, sharers);
        }
    }

    private void countLost(int producer, BitSet union, List<ReceiveLedger> sharers) {
        SendLedger ledger = sent.get(producer);
        long limit = ledger.sentCount();
        for (int sequence = union.nextClearBit(0); sequence < limit; sequence = union.nextClearBit(sequence + 1)) {
            if (isExpected(sequence, sharers) && !ledger.isInDoubt(sequence)) {
                lost++;
                if (examples.size() < EXAMPLE_LIMIT) {
                    examples.add("lost: producer=" + producer + " sequence=" + sequence + " place="
                            + plan.destinationIndex(sequence));
                }
            }
        }
    }

    private boolean isExpected(long sequence, List<ReceiveLedger> sharers) {
        return !plan.hasParts()
                || sharers.size() > 1
                || plan.part(sequence) == sharers.get(0).part();
    }

    /** Groups that more than one consumer of the same queues received. */
    private long splitGroups() {
        if (!plan.hasGroups() || workload.destinations().isTopic()) {
            return 0;
        }
        BitSet once = new BitSet();
        BitSet again = new BitSet();
        for (ReceiveLedger receipts : received) {
            BitSet both = (BitSet) once.clone();
            both.and(receipts.groups());
            again.or(both);
            once.or(receipts.groups());
        }
        return again.cardinality();
    }
}
