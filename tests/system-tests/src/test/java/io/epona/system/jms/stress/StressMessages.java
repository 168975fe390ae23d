package io.epona.system.jms.stress;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.VerificationResult;
import io.epona.harness.ledger.Violation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Numbers the messages of all sessions, and enters what the client reports about them in one ledger. Thread-safe. */
final class StressMessages {
    private static final String QUEUE = "stress";
    private static final int STREAM_COUNT = 2;

    private final DeliveryLedger ledger = new DeliveryLedger();
    private final SentMessages direct = ledger.stream("direct", QUEUE, SendOutcome.UNKNOWN);
    private final SentMessages transacted = ledger.stream("transacted", QUEUE, SendOutcome.ROLLED_BACK);

    /** Sessions report in no particular order. In one log, a late report of a requeue would count as a redelivery. */
    private final Map<DeliveryOutcome, ReceivedMessages> logs = new EnumMap<>(DeliveryOutcome.class);

    private final Map<Integer, String> deliveries = new HashMap<>();

    /** Until {@link #onSent}, a transacted send counts as rolled back, and any other as unknown. */
    synchronized int nextId(boolean isTransacted) {
        SentMessages sent = isTransacted ? transacted : direct;
        return id(sent.id(), sent.next());
    }

    private static int id(int stream, int sequence) {
        return sequence * STREAM_COUNT + stream;
    }

    void onSent(Collection<Integer> ids, SendOutcome outcome) {
        ids.forEach(id -> (id % STREAM_COUNT == direct.id() ? direct : transacted).settle(id / STREAM_COUNT, outcome));
    }

    /** Records the details of a delivery for failure messages. */
    synchronized void onDelivered(int id, String description) {
        deliveries.merge(id, description, (earlier, later) -> earlier + " then " + later);
    }

    synchronized void onSettled(Collection<Integer> ids, DeliveryOutcome outcome) {
        ReceivedMessages log = logs.computeIfAbsent(outcome, _ -> ledger.log(QUEUE, QUEUE));
        ids.forEach(id -> log.delivered(id % STREAM_COUNT, id / STREAM_COUNT, ReceivedMessages.UNORDERED));
        log.settle(outcome);
    }

    /** The confirmed messages that nobody can have consumed yet. */
    synchronized Set<Integer> outstanding() {
        Set<Integer> ids = new TreeSet<>();
        ledger.check((violation, stream, sequence) -> {
            if (violation == Violation.LOST) {
                ids.add(id(stream, sequence));
            }
        });
        return ids;
    }

    /** To be called once the queue has been drained. */
    synchronized void assertBalanced() {
        List<String> violations = new ArrayList<>();
        VerificationResult findings = ledger.check((violation, stream, sequence) -> violations.add(
                violation + ": id=" + id(stream, sequence) + " deliveries=" + deliveries.get(id(stream, sequence))));
        assertTrue(findings.isClean(), violations::toString);
    }

    @Override
    public synchronized String toString() {
        return ledger.check().toString();
    }
}
