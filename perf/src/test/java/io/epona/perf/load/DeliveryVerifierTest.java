package io.epona.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.perf.result.DeliveryCheckResult;
import io.epona.perf.workload.BenchmarkDestinationSettings;
import io.epona.perf.workload.ConsumerSettings;
import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import io.epona.perf.workload.MessageSettings;
import io.epona.perf.workload.MessageSizeDistribution;
import io.epona.perf.workload.Workloads;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryVerifierTest {
    private static final Workloads TWO_CONSUMERS =
            Workloads.of(10).with(new ConsumerSettings(2, Acknowledge.AUTO, 1, true, false));

    private DeliveryVerifier verifier;
    private SentMessages sent;
    private ReceiptCheck first;
    private ReceiptCheck second;

    @BeforeEach
    void useTwoConsumers() {
        use(TWO_CONSUMERS);
    }

    private void use(Workloads workload) {
        verifier = new DeliveryVerifier(workload.build(), consumer -> consumer);
        sent = verifier.streams().getFirst();
        first = verifier.receipts().getFirst();
        second = verifier.receipts().getLast();
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            sent.next();
            sent.countConfirmed(1);
        }
    }

    private static void receive(ReceiptCheck receipts, int... sequences) {
        for (int sequence : sequences) {
            receipts.accept(0, sequence, 0);
        }
    }

    private DeliveryCheckResult verify() {
        return verifier.verify(List.of());
    }

    @Test
    void shouldAcceptMessagesSharedAmongConsumers() {
        send(6);
        receive(first, 0, 3, 5);
        receive(second, 1, 2, 4);

        assertTrue(verify().isGood(), verify().text());
        assertEquals(6, verify().received());
    }

    @Test
    void shouldIdentifyLostMessages() {
        send(4);
        receive(first, 0, 3);

        assertEquals(2, verify().lost());
        assertFalse(verify().isGood());
        assertTrue(verify().text().contains("lost: producer=0 sequence=1"), verify().text());
    }

    @Test
    void shouldNotCountInDoubtMessagesAsLost() {
        send(3);
        sent.settle(1, SendOutcome.UNKNOWN);
        receive(first, 0, 2);

        assertTrue(verify().isGood(), verify().text());
        assertEquals(1, verify().inDoubt());
    }

    @Test
    void shouldFindADuplicateAtTheSameConsumer() {
        send(3);
        receive(first, 0, 1, 2, 1);

        assertEquals(1, verify().doubled());
        assertEquals(0, verify().reordered());
    }

    @Test
    void shouldFindADuplicateAtAnotherConsumer() {
        send(3);
        receive(first, 0, 1, 2);
        receive(second, 1);

        assertEquals(1, verify().doubled());
    }

    @Test
    void shouldFindReorderedMessages() {
        use(Workloads.of(10));
        send(3);
        receive(first, 0, 2, 1);

        assertEquals(1, verify().reordered());
        assertEquals(0, verify().lost());
    }

    @Test
    void shouldAllowHigherPrioritiesToOvertake() {
        use(Workloads.of(10).with(new MessageSettings(MessageSizeDistribution.parse("100"), List.of(1, 8), 0)));
        send(4);

        receive(first, 1, 3, 0, 2);

        assertTrue(verify().isGood(), verify().text());
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, 1"})
    void shouldCheckTheOrderOfCompetingConsumersWithinGroupsOnly(int groups, int reordered) {
        use(TWO_CONSUMERS.with(new MessageSettings(MessageSizeDistribution.parse("100"), List.of(4), groups)));
        send(6);

        receive(first, 1, 3, 5, 0, 4, 2);

        assertEquals(reordered, verify().reordered());
    }

    @Test
    void shouldCheckOrderWithinEachGroupOfAPartitionedQueue() {
        use(Workloads.of(10)
                .with(new MessageSettings(MessageSizeDistribution.parse("100"), List.of(4), 2))
                .with(new BenchmarkDestinationSettings(false, 1, true)));
        send(6);

        receive(first, 1, 3, 5, 0, 4, 2);

        assertEquals(1, verify().reordered());
    }

    @Test
    void shouldExpectACopyForEachSubscriber() {
        use(TWO_CONSUMERS.with(new BenchmarkDestinationSettings(true, 1)));
        send(2);
        receive(first, 0, 1);
        receive(second, 0);

        assertEquals(1, verify().lost());
        assertEquals(0, verify().doubled());
    }

    @Test
    void shouldExpectOnlyMessagesThatMatchTheSelector() {
        use(Workloads.of(1)
                .with(new BenchmarkDestinationSettings(true, 1))
                .with(new ConsumerSettings(2, Acknowledge.AUTO, 1, true, true)));
        send(4);
        receive(first, 0, 2);
        receive(second, 1, 3);

        assertTrue(verify().isGood(), verify().text());
    }

    @Test
    void shouldFindMessagesThatViolateTheSelector() {
        use(Workloads.of(1)
                .with(new BenchmarkDestinationSettings(true, 1))
                .with(new ConsumerSettings(2, Acknowledge.AUTO, 1, true, true)));
        send(2);
        receive(first, 0, 1);
        receive(second, 1);

        assertEquals(1, verify().misrouted());
    }

    @Test
    void shouldFindMessagesFromAnotherQueue() {
        use(TWO_CONSUMERS.with(new BenchmarkDestinationSettings(false, 2)));
        send(2);
        first.accept(0, 0, 0);
        first.accept(0, 1, 0);

        assertEquals(1, verify().misrouted());
    }

    @Test
    void shouldReportSplitGroups() {
        use(TWO_CONSUMERS.with(new MessageSettings(MessageSizeDistribution.parse("100"), List.of(4), 2)));
        send(4);
        receive(first, 0, 1, 2);
        receive(second, 3);

        assertEquals(1, verify().splitGroups());
        assertTrue(verify().isGood(), verify().text());
    }

    @Test
    void shouldTreatAnUnknownProducerAsCorruption() {
        send(1);
        receive(first, 0);
        first.accept(7, 0, 0);

        assertEquals(1, verify().damaged());
    }
}
