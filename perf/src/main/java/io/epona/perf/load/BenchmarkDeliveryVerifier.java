package io.epona.perf.load;

import io.epona.perf.result.BenchmarkDeliveryCheckResult;
import io.epona.perf.workload.BenchmarkMessagePlan;
import io.epona.perf.workload.BenchmarkWorkload;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Compares the sent messages with the received ones after all clients have stopped. */
final class BenchmarkDeliveryVerifier {
    private static final int EXAMPLE_LIMIT = 5;

    private final BenchmarkWorkload workload;
    private final BenchmarkMessagePlan plan;
    private final List<BenchmarkSendLedger> sent;
    private final List<BenchmarkReceiveLedger> received;
    private final List<String> examples = new ArrayList<>();
    private long lost;
    private long doubled;

    BenchmarkDeliveryVerifier(
            BenchmarkWorkload workload, List<BenchmarkSendLedger> sent, List<BenchmarkReceiveLedger> received) {
        this.workload = workload;
        this.sent = sent;
        this.received = received;
        plan = new BenchmarkMessagePlan(workload);
    }

    /** @param errors failures in producer and consumer threads */
    BenchmarkDeliveryCheckResult verify(List<String> errors) {
        // Queue consumers share one copy of each message; each topic subscriber gets its own copy.
        if (workload.destinations().isTopic()) {
            received.forEach(receipts -> verifyCopy(List.of(receipts)));
        } else {
            verifyCopy(received);
        }
        return new BenchmarkDeliveryCheckResult(
                sent.stream().mapToLong(BenchmarkSendLedger::sentCount).sum(),
                sent.stream().mapToLong(BenchmarkSendLedger::inDoubtCount).sum(),
                received.stream().mapToLong(BenchmarkReceiveLedger::received).sum(),
                lost,
                doubled
                        + received.stream()
                                .mapToLong(BenchmarkReceiveLedger::doubled)
                                .sum(),
                received.stream().mapToLong(BenchmarkReceiveLedger::reordered).sum(),
                received.stream().mapToLong(BenchmarkReceiveLedger::misrouted).sum(),
                received.stream().mapToLong(BenchmarkReceiveLedger::damaged).sum(),
                received.stream().mapToLong(BenchmarkReceiveLedger::foreign).sum(),
                splitGroups(),
                List.copyOf(examples),
                List.copyOf(errors));
    }

    private void verifyCopy(List<BenchmarkReceiveLedger> sharers) {
        for (int producer = 0; producer < sent.size(); producer++) {
            BitSet union = new BitSet();
            long arrivals = 0;
            for (BenchmarkReceiveLedger receipts : sharers) {
                union.or(receipts.seen(producer));
                arrivals += receipts.seen(producer).cardinality();
            }
            doubled += arrivals - union.cardinality();
            countLost(producer, union, sharers);
        }
    }

    private void countLost(int producer, BitSet union, List<BenchmarkReceiveLedger> sharers) {
        BenchmarkSendLedger ledger = sent.get(producer);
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

    private boolean isExpected(long sequence, List<BenchmarkReceiveLedger> sharers) {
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
        for (BenchmarkReceiveLedger receipts : received) {
            BitSet both = (BitSet) once.clone();
            both.and(receipts.groups());
            again.or(both);
            once.or(receipts.groups());
        }
        return again.cardinality();
    }
}
