package io.epona.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Plants faults in histories: the ledger has to flag each one, and nothing else. */
class DemoDeliveryLedgerTest {
    private static final String QUEUE = "queue://orders";

    private final DemoDeliveryLedger ledger = new DemoDeliveryLedger();
    private final DemoSentMessages sent = ledger.stream("p", QUEUE);
    private final DemoReceivedMessages received = ledger.log(QUEUE, QUEUE);

    @Test
    void shouldBeCleanWhenEachConfirmedMessageArrivedOnceInOrder() {
        send(DemoSendOutcome.CONFIRMED, 3);
        receive(DemoDeliveryOutcome.CONSUMED, 0, 1, 2);

        DemoVerificationResult findings = ledger.check();

        assertTrue(findings.isClean(), findings::toString);
        assertEquals(3, findings.confirmed());
        assertEquals(3, findings.consumed());
        assertTrue(ledger.isDrained());
    }

    @Test
    void shouldFlagAConfirmedMessageThatNeverArrived() {
        send(DemoSendOutcome.CONFIRMED, 3);
        receive(DemoDeliveryOutcome.CONSUMED, 0, 2);

        assertFaults(1, 0, 0, 0, 0);
        assertFalse(ledger.isDrained());
        assertEquals(
                List.of("lost: producer=p destination=queue://orders sequence=1 subscription=queue://orders"),
                ledger.check().examples());
    }

    @Test
    void shouldFlagARequeuedMessageThatWasNotRedelivered() {
        send(DemoSendOutcome.CONFIRMED, 2);
        receive(DemoDeliveryOutcome.RETURNED, 0, 1);
        receive(DemoDeliveryOutcome.CONSUMED, 1);

        assertFaults(1, 0, 0, 0, 0);
    }

    @Test
    void shouldFlagAConfirmedMessageOfADestinationWithoutConsumers() {
        DemoSentMessages unheard = ledger.stream("p", "queue://unheard");
        unheard.settle(unheard.next(), DemoSendOutcome.CONFIRMED);

        assertFaults(1, 0, 0, 0, 0);
    }

    @Test
    void shouldFlagAMessageThatWasConsumedTwice() {
        send(DemoSendOutcome.CONFIRMED, 2);
        receive(DemoDeliveryOutcome.CONSUMED, 0, 1, 1);

        assertFaults(0, 1, 0, 0, 0);
    }

    @Test
    void shouldFlagAMessageThatTwoConsumersConsumed() {
        DemoReceivedMessages other = ledger.log(QUEUE, QUEUE);
        send(DemoSendOutcome.CONFIRMED, 1);
        receive(DemoDeliveryOutcome.CONSUMED, 0);
        other.delivered(sent.id(), 0);
        other.settle(DemoDeliveryOutcome.CONSUMED);

        assertFaults(0, 1, 0, 0, 0);
    }

    @Test
    void shouldAcceptAMessageRequeuedByOneConsumerAndConsumedByAnother() {
        DemoReceivedMessages other = ledger.log(QUEUE, QUEUE);
        send(DemoSendOutcome.CONFIRMED, 1);
        receive(DemoDeliveryOutcome.CONSUMED, 0);
        other.delivered(sent.id(), 0);
        other.settle(DemoDeliveryOutcome.RETURNED);

        assertFaults(0, 0, 0, 0, 0);
    }

    @Test
    void shouldFlagAConsumedMessageThatWasRedeliveredAndRequeued() {
        send(DemoSendOutcome.CONFIRMED, 1);
        receive(DemoDeliveryOutcome.CONSUMED, 0);
        receive(DemoDeliveryOutcome.RETURNED, 0);

        assertFaults(0, 1, 0, 0, 0);
    }

    @Test
    void shouldFlagADuplicateWhoseSendOutcomeIsUnknown() {
        send(DemoSendOutcome.UNKNOWN, 1);
        receive(DemoDeliveryOutcome.CONSUMED, 0, 0);

        assertFaults(0, 1, 0, 0, 0);
    }

    @Test
    void shouldFlagAMessageThatCameAfterItsSuccessor() {
        send(DemoSendOutcome.CONFIRMED, 3);
        receive(DemoDeliveryOutcome.CONSUMED, 0, 2, 1);

        assertFaults(0, 0, 1, 0, 0);
    }

    @Test
    void shouldFlagARequeuedMessageRedeliveredAfterANewOne() {
        send(DemoSendOutcome.CONFIRMED, 3);
        receive(DemoDeliveryOutcome.RETURNED, 0, 1);
        receive(DemoDeliveryOutcome.CONSUMED, 2, 0, 1);

        assertFaults(0, 0, 2, 0, 0);
    }

    @Test
    void shouldAcceptRequeuedMessagesRedeliveredInOrder() {
        send(DemoSendOutcome.CONFIRMED, 4);
        receive(DemoDeliveryOutcome.CONSUMED, 0);
        receive(DemoDeliveryOutcome.RETURNED, 1, 2);
        receive(DemoDeliveryOutcome.CONSUMED, 1, 2, 3);

        assertFaults(0, 0, 0, 0, 0);
    }

    @Test
    void shouldAcceptLateRedeliveryToAnotherConsumer() {
        DemoReceivedMessages other = ledger.log(QUEUE, QUEUE);
        send(DemoSendOutcome.CONFIRMED, 3);
        receive(DemoDeliveryOutcome.RETURNED, 0, 1);
        for (int sequence : new int[] {2, 0, 1}) {
            other.delivered(sent.id(), sequence);
            other.settle(DemoDeliveryOutcome.CONSUMED);
        }

        assertFaults(0, 0, 0, 0, 0);
    }

    @Test
    void shouldCheckOrderPerProducer() {
        DemoSentMessages second = ledger.stream("q", QUEUE);
        send(DemoSendOutcome.CONFIRMED, 2);
        second.settle(second.next(), DemoSendOutcome.CONFIRMED);
        receive(DemoDeliveryOutcome.CONSUMED, 0, 1);
        received.delivered(second.id(), 0);
        received.settle(DemoDeliveryOutcome.CONSUMED);

        assertFaults(0, 0, 0, 0, 0);
    }

    @Test
    void shouldFlagARolledBackMessageEvenIfItWasRequeued() {
        send(DemoSendOutcome.ROLLED_BACK, 2);
        receive(DemoDeliveryOutcome.CONSUMED, 0);
        receive(DemoDeliveryOutcome.RETURNED, 1);

        assertFaults(0, 0, 0, 2, 0);
    }

    @Test
    void shouldFlagAMessageThatNobodySent() {
        receive(DemoDeliveryOutcome.CONSUMED, 0);
        received.delivered(7, 0);
        received.settle(DemoDeliveryOutcome.CONSUMED);

        assertFaults(0, 0, 0, 2, 0);
    }

    @Test
    void shouldFlagAMessageThatCameFromAnotherDestination() {
        DemoSentMessages elsewhere = ledger.stream("p", "queue://elsewhere");
        elsewhere.next();
        received.delivered(elsewhere.id(), 0);
        received.settle(DemoDeliveryOutcome.CONSUMED);

        assertFaults(0, 0, 0, 1, 0);
    }

    @Test
    void shouldLetASendOfUnknownOutcomeArriveOrNot() {
        send(DemoSendOutcome.UNKNOWN, 2);
        receive(DemoDeliveryOutcome.CONSUMED, 1);

        assertFaults(0, 0, 0, 0, 0);
        assertEquals(2, ledger.check().unknown());
    }

    @Test
    void shouldLetAnAcknowledgementOfUnknownOutcomeHaveConsumedTheMessageOrNot() {
        send(DemoSendOutcome.CONFIRMED, 2);
        receive(DemoDeliveryOutcome.UNKNOWN, 0, 1);
        receive(DemoDeliveryOutcome.CONSUMED, 1);

        assertFaults(0, 0, 0, 0, 0);
    }

    @Test
    void shouldFlagATransactionOfUnknownOutcomeThatArrivedInPart() {
        transact(DemoSendOutcome.UNKNOWN, 3);
        receive(DemoDeliveryOutcome.CONSUMED, 0, 2);

        assertFaults(0, 0, 0, 0, 1);
    }

    @Test
    void shouldLetATransactionOfUnknownOutcomeArriveWholeOrNotAtAll() {
        transact(DemoSendOutcome.UNKNOWN, 2);
        transact(DemoSendOutcome.UNKNOWN, 2);
        receive(DemoDeliveryOutcome.CONSUMED, 2, 3);

        assertFaults(0, 0, 0, 0, 0);
    }

    @Test
    void shouldExpectATopicsMessageInEachSubscription() {
        DemoSentMessages news = ledger.stream("p", "topic://news");
        DemoReceivedMessages first = ledger.log("first", "topic://news");
        ledger.log("second", "topic://news");
        news.settle(news.next(), DemoSendOutcome.CONFIRMED);
        first.delivered(news.id(), 0);
        first.settle(DemoDeliveryOutcome.CONSUMED);

        assertFaults(1, 0, 0, 0, 0);
        assertFalse(ledger.isDrained());
    }

    @Test
    void shouldTreatUnsettledOperationsAsUnknown() {
        send(DemoSendOutcome.CONFIRMED, 1);
        received.delivered(sent.id(), 0);

        assertFaults(0, 0, 0, 0, 0);
        assertEquals(0, ledger.check().consumed());
    }

    private void send(DemoSendOutcome outcome, int count) {
        for (int i = 0; i < count; i++) {
            sent.settle(sent.next(), outcome);
        }
    }

    private void transact(DemoSendOutcome outcome, int count) {
        DemoSentTransaction transaction = ledger.sentTransaction();
        for (int i = 0; i < count; i++) {
            transaction.next(sent);
        }
        transaction.settle(outcome);
    }

    private void receive(DemoDeliveryOutcome deliveryOutcome, int... sequences) {
        for (int sequence : sequences) {
            received.delivered(sent.id(), sequence);
            if (deliveryOutcome == DemoDeliveryOutcome.CONSUMED) {
                received.settle(deliveryOutcome);
            }
        }
        received.settle(deliveryOutcome);
    }

    private void assertFaults(long lost, long duplicated, long reordered, long phantom, long torn) {
        DemoVerificationResult found = ledger.check();
        String faults = found.lost() + " " + found.duplicated() + " " + found.reordered() + " " + found.phantom() + " "
                + found.torn();
        assertEquals(lost + " " + duplicated + " " + reordered + " " + phantom + " " + torn, faults, found::toString);
    }
}
