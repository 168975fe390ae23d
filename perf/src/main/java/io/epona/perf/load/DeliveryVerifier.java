package io.epona.perf.load;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.VerificationResult;
import io.epona.harness.ledger.Violation;
import io.epona.perf.result.DeliveryCheckResult;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.MessagePlan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;

/** Sets up the ledger for a workload, and turns its findings into a result after all clients have stopped. */
final class DeliveryVerifier {
    private static final int EXAMPLE_LIMIT = 5;

    /** A producer's stream spans all destinations; {@link ReceiptCheck} checks the routing. */
    private static final String ALL_DESTINATIONS = "all";

    private final BenchmarkWorkload workload;
    private final MessagePlan plan;
    private final DeliveryLedger ledger = new DeliveryLedger();
    private final List<SentMessages> sent = new ArrayList<>();
    private final List<ReceiptCheck> received = new ArrayList<>();

    /** @param partOfConsumer the partition that each consumer's selector matches */
    DeliveryVerifier(BenchmarkWorkload workload, IntUnaryOperator partOfConsumer) {
        this.workload = workload;
        plan = new MessagePlan(workload);
        for (int i = 0; i < workload.producerSettings().producers(); i++) {
            // Every message must arrive unless its send fails, so that a successful send records nothing but counts.
            sent.add(ledger.stream(Integer.toString(i), ALL_DESTINATIONS, SendOutcome.CONFIRMED));
        }
        for (int i = 0; i < workload.consuming().consumers(); i++) {
            int part = partOfConsumer.applyAsInt(i);
            // Queue consumers share one copy of each message; each topic subscriber gets its own copy.
            ReceivedMessages log = workload.destinations().isTopic()
                    ? ledger.log("subscriber" + i, ALL_DESTINATIONS, n -> !plan.hasParts() || plan.part(n) == part)
                    : ledger.log("queues", ALL_DESTINATIONS);
            received.add(new ReceiptCheck(plan, part, log));
        }
    }

    /** By producer. */
    List<SentMessages> streams() {
        return sent;
    }

    /** By consumer. */
    List<ReceiptCheck> receipts() {
        return received;
    }

    /** @param errors failures in producer and consumer threads */
    DeliveryCheckResult verify(List<String> errors) {
        // A transaction that was still open at the end counts as received.
        received.forEach(ReceiptCheck::commit);
        List<String> examples = new ArrayList<>();
        VerificationResult findings = ledger.check((violation, producer, sequence) -> {
            if (violation == Violation.LOST && examples.size() < EXAMPLE_LIMIT) {
                examples.add("lost: producer=" + producer + " sequence=" + sequence + " place="
                        + plan.destinationIndex(sequence));
            }
        });
        return new DeliveryCheckResult(
                findings.sent(),
                findings.unknown(),
                findings.consumed(),
                findings.lost(),
                findings.duplicated(),
                findings.reordered(),
                received.stream().mapToLong(ReceiptCheck::misrouted).sum(),
                received.stream().mapToLong(ReceiptCheck::damaged).sum() + findings.phantom(),
                received.stream().mapToLong(ReceiptCheck::foreign).sum(),
                splitGroups(),
                List.copyOf(examples),
                List.copyOf(errors));
    }

    /** Groups that more than one consumer of the same queues received. */
    private long splitGroups() {
        if (!plan.hasGroups() || workload.destinations().isTopic()) {
            return 0;
        }
        BitSet once = new BitSet();
        BitSet again = new BitSet();
        for (ReceiptCheck receipts : received) {
            BitSet both = (BitSet) once.clone();
            both.and(receipts.groups());
            again.or(both);
            once.or(receipts.groups());
        }
        return again.cardinality();
    }
}
