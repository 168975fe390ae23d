package io.epona.system.simulation.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plants each kind of violation in a short history, beside the nearest history that is allowed. */
class HistoryCheckerTest {
    private static final String QUEUE = "queue";
    private static final String OTHER = "other";

    private final History history = new History();
    private final int sender = history.newSession();

    @Test
    void shouldAcceptAMessageThatIsConsumedOnceAfterARollback() {
        int id = send(Outcome.CONFIRMED);
        consume(Outcome.REJECTED, id);
        consume(Outcome.CONFIRMED, id);

        assertViolations();
    }

    @Test
    void shouldAcceptEitherEffectOfAnUnknownOutcome() {
        send(Outcome.UNKNOWN);
        consume(Outcome.CONFIRMED, send(Outcome.UNKNOWN));
        consume(Outcome.UNKNOWN, send(Outcome.CONFIRMED));
        int redelivered = send(Outcome.CONFIRMED);
        consume(Outcome.UNKNOWN, redelivered);
        consume(Outcome.CONFIRMED, redelivered);

        assertViolations();
    }

    @Test
    void shouldFindAConfirmedMessageThatWasNotStored() {
        send(Outcome.CONFIRMED);

        assertViolations("confirmed but not stored");
    }

    @Test
    void shouldFindAMessageThatARollbackHasLost() {
        consume(Outcome.REJECTED, send(Outcome.CONFIRMED));

        assertViolations("confirmed but lost after a delivery");
    }

    @Test
    void shouldFindARejectedMessageThatWasStored() {
        consume(Outcome.CONFIRMED, send(Outcome.REJECTED));

        assertViolations("rejected but stored");
    }

    @Test
    void shouldFindADeliveryOfAnUncommittedMessage() {
        consume(Outcome.CONFIRMED, history.send(history.begin(sender, true), List.of(QUEUE), Failure.POWER_LOSS));

        assertViolations("delivered without a commit");
    }

    @Test
    void shouldFindAMessageInTheWrongQueue() {
        consume(reader(OTHER, false), Outcome.CONFIRMED, send(Outcome.UNKNOWN));

        assertViolations("delivered from another destination", "partly committed and not stored");
    }

    @Test
    void shouldFindADuplicateEvenOfAnUnknownOutcome() {
        int id = send(Outcome.UNKNOWN);
        consume(Outcome.CONFIRMED, id);
        consume(Outcome.CONFIRMED, id);

        assertViolations("consumed twice");
    }

    @Test
    void shouldFindARedeliveryAfterAConfirmedAcknowledgement() {
        int id = send(Outcome.CONFIRMED);
        consume(Outcome.CONFIRMED, id);
        consume(Outcome.REJECTED, id);

        assertViolations("redelivered after");
    }

    @Test
    void shouldAcceptAPrefetchedMessageOfAConsumerThatWasCutOff() {
        Reader cutOff = reader(QUEUE, false);
        int id = send(Outcome.CONFIRMED);
        consume(Outcome.CONFIRMED, id);
        consume(cutOff, Outcome.REJECTED, id);

        assertViolations();
    }

    @Test
    void shouldFindAPartOfATransaction() {
        Work transaction = history.begin(sender, true);
        int first = history.send(transaction, List.of(QUEUE), Failure.POWER_LOSS);
        history.send(transaction, List.of(QUEUE), Failure.POWER_LOSS);
        history.setOutcome(transaction, Outcome.UNKNOWN);
        consume(Outcome.CONFIRMED, first);

        assertViolations("partly committed and not stored");
    }

    @Test
    void shouldFindATransactionThatHasSentButNotAcknowledged() {
        int input = send(Outcome.CONFIRMED);
        Reader reader = reader(QUEUE, false);
        Work transaction = history.begin(reader.session(), true);
        history.receive(transaction, reader, input, true);
        int output = history.send(transaction, List.of(QUEUE), Failure.POWER_LOSS);
        history.setOutcome(transaction, Outcome.UNKNOWN);
        consume(Outcome.CONFIRMED, input, output);

        assertViolations("consumed twice");
    }

    @Test
    void shouldFindAPartOfAnAcknowledgement() {
        int first = send(Outcome.CONFIRMED);
        consume(Outcome.UNKNOWN, first, send(Outcome.CONFIRMED));
        consume(Outcome.CONFIRMED, first);

        assertViolations("confirmed but lost after a delivery");
    }

    @Test
    void shouldFindAMessageThatOnlyOneSubscriptionHasGot() {
        consume(Outcome.CONFIRMED, send(Outcome.UNKNOWN, Failure.POWER_LOSS, QUEUE, OTHER));

        assertViolations("partly committed and not stored");
    }

    @Test
    void shouldFindAWrongOrderDuringFaultsOnlyAtAnExclusiveConsumer() {
        int first = send(Outcome.CONFIRMED, Failure.POWER_LOSS, QUEUE, OTHER);
        int second = send(Outcome.CONFIRMED, Failure.POWER_LOSS, QUEUE, OTHER);
        consume(reader(QUEUE, true), Outcome.CONFIRMED, second, first);
        consume(reader(OTHER, false), Outcome.CONFIRMED, second, first);

        assertViolations("out of order");
    }

    @Test
    void shouldFindAWrongOrderAtACompetingConsumerUnlessAnotherHasRequeuedSinceTheSend() {
        Reader reader = history.newReader(QUEUE, history.newSession(), false, false);
        int excused = send(Outcome.CONFIRMED);
        history.onRequeue("competitor", QUEUE);
        history.onProgress("competitor");
        consume(reader, Outcome.CONFIRMED, send(Outcome.CONFIRMED), excused);
        int late = send(Outcome.CONFIRMED);
        history.onRequeue("stranger", OTHER);
        consume(reader, Outcome.CONFIRMED, send(Outcome.CONFIRMED), late);

        assertViolations("out of order, after m3: message=m2");
    }

    @Test
    void shouldExcuseAWrongOrderAfterARecallOnlyOutsideAGroup() {
        Reader reader = history.newReader(QUEUE, history.newSession(), false, false);
        int excused = send(Outcome.CONFIRMED);
        int overtaking = send(Outcome.CONFIRMED);
        int first = send(Outcome.CONFIRMED);
        int second = send(Outcome.CONFIRMED);
        history.setGroup(first, QUEUE, "g");
        history.setGroup(second, QUEUE, "g");
        history.onRecall();
        consume(reader, Outcome.CONFIRMED, overtaking, excused, second, first);

        assertViolations("out of order, after m3: message=m2");
    }

    @Test
    void shouldExcuseOnlyTheLossesThatADurabilityLevelAllows() {
        send(Outcome.CONFIRMED, Failure.RESTART, QUEUE);
        send(Outcome.CONFIRMED, Failure.CRASH, QUEUE);
        history.onBrokerFailure(Failure.CRASH);
        send(Outcome.CONFIRMED, Failure.NONE, QUEUE);

        assertViolations("confirmed but not stored: message=m1", "confirmed but not stored: message=m2");
    }

    @Test
    void shouldFindADuplicateOfANonPersistentMessageEvenAfterACrash() {
        int nonPersistent = send(Outcome.UNKNOWN, Failure.NONE, QUEUE);
        int inMemory = send(Outcome.CONFIRMED, Failure.RESTART, QUEUE);
        history.onBrokerFailure(Failure.CRASH);
        consume(Outcome.CONFIRMED, nonPersistent, inMemory, nonPersistent, inMemory);

        assertViolations("non-persistent but consumed twice: message=m0");
    }

    @Test
    void shouldFindARedeliveryWithoutAFlagAlsoAfterACrash() {
        int id = send(Outcome.CONFIRMED);
        for (Outcome outcome : List.of(Outcome.REJECTED, Outcome.CONFIRMED)) {
            Reader reader = reader(QUEUE, false);
            Work work = history.begin(reader.session(), true);
            history.receive(work, reader, id, false);
            settle(work, outcome);
            history.onBrokerFailure(Failure.CRASH);
        }

        assertViolations("redelivered without a mark");
    }

    @Test
    void shouldFindASendThatOvertakesAConfirmedCommit() {
        Work commit = history.begin(history.newSession(), true);
        int first = sendToGroup(commit, QUEUE);
        history.onCommit(commit);
        settle(commit, Outcome.CONFIRMED);

        consume(reader(QUEUE, true), Outcome.CONFIRMED, sendToGroup(QUEUE), first);

        assertViolations("commit overtaken");
    }

    @Test
    void shouldFindAWorkerThatOvertakesTheCommitThatHasReleasedItsGroup() {
        Reader worker = reader("input", false);
        Work commit = history.begin(worker.session(), true);
        history.receive(commit, worker, sendToGroup("input"), false);
        int first = sendToGroup(commit, QUEUE);
        history.onCommit(commit);
        history.setOutcome(commit, Outcome.UNKNOWN);
        int concurrent = sendToGroup(QUEUE);
        consume(reader("input", false), Outcome.CONFIRMED, sendToGroup("input"));
        int later = sendToGroup(QUEUE);

        consume(reader(QUEUE, true), Outcome.CONFIRMED, concurrent, later, first);

        assertViolations("commit overtaken by m" + later);
    }

    private int sendToGroup(String queue) {
        Work work = history.begin(sender, true);
        int id = sendToGroup(work, queue);
        settle(work, Outcome.CONFIRMED);
        return id;
    }

    private int sendToGroup(Work work, String queue) {
        int id = history.send(work, List.of(queue), Failure.POWER_LOSS);
        history.setGroup(id, queue, "group");
        return id;
    }

    private int send(Outcome outcome) {
        return send(outcome, Failure.POWER_LOSS, QUEUE);
    }

    private int send(Outcome outcome, Failure survives, String... sources) {
        Work work = history.begin(sender, true);
        int id = history.send(work, List.of(sources), survives);
        settle(work, outcome);
        return id;
    }

    private Reader reader(String source, boolean isExclusive) {
        return history.newReader(source, history.newSession(), isExclusive, true);
    }

    private void consume(Outcome outcome, int... ids) {
        consume(reader(QUEUE, false), outcome, ids);
    }

    private void consume(Reader reader, Outcome outcome, int... ids) {
        Work work = history.begin(reader.session(), true);
        Arrays.stream(ids).forEach(id -> history.receive(work, reader, id, true));
        settle(work, outcome);
    }

    private void settle(Work work, Outcome outcome) {
        history.setOutcome(work, Outcome.UNKNOWN);
        history.setOutcome(work, outcome);
    }

    private void assertViolations(String... prefixes) {
        List<String> found = history.violations();
        assertEquals(prefixes.length, found.size(), found.toString());
        for (int i = 0; i < prefixes.length; i++) {
            assertTrue(found.get(i).startsWith(prefixes[i]), found.toString());
        }
    }
}
