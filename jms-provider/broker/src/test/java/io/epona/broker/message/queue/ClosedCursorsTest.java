package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.match.KeyIndexBudget;
import io.epona.broker.message.selector.RandomSelectors;
import io.epona.broker.message.selector.SampleMessage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer does not read again what an earlier one with its selector has rejected. */
class ClosedCursorsTest {
    private static final int REJECTED = 500;
    private static final String SELECTOR = "weight > 10";

    private final SelectorQueueFixture fixture = new SelectorQueueFixture(true, 8);
    private long lastNumber;

    private long add(int weight) {
        SampleMessage message = new SampleMessage().with("store", 1).with("weight", weight);
        fixture.add(++lastNumber, RandomSelectors.encode(message), 100, 4, 0);
        return lastNumber;
    }

    private void addRejected() {
        for (int i = 0; i < REJECTED; i++) {
            add(1);
        }
    }

    private List<Long> dispatch() {
        return fixture.dispatch(Long.MAX_VALUE, 1).stream()
                .map(SelectorQueueFixture.Delivery::number)
                .toList();
    }

    /** Opens a consumer with so much credit, acknowledges its first message, and closes it. */
    private List<Long> receive(String selector, int credit) {
        QueueConsumer consumer = fixture.open(selector, 0, credit);
        List<Long> delivered = dispatch();
        consumer.takeInFlight(1, 1, fixture.queue::remove);
        fixture.close(consumer);
        return delivered;
    }

    @ParameterizedTest
    @ValueSource(strings = {SELECTOR, "store = 1 AND weight > 10", "weight = 11", "NOT weight BETWEEN 0 AND 10"})
    void shouldReadOnlyNewMessages(String selector) {
        addRejected();
        receive(selector, 1);
        fixture.readCount = 0;

        for (int i = 0; i < 20; i++) {
            add(1);
            assertEquals(List.of(add(11)), receive(selector, 1));
        }

        assertTrue(fixture.readCount <= 4 * 20, "readCount=" + fixture.readCount);
    }

    @Test
    void shouldFindWhatAClosedConsumerHadPrefetched() {
        long first = add(11);
        long second = add(11);
        addRejected();
        assertEquals(List.of(first, second), receive(SELECTOR, 5));
        fixture.readCount = 0;

        assertEquals(List.of(second), receive(SELECTOR, 5));
        assertEquals(1, fixture.readCount);
    }

    @Test
    void shouldFindWhatAnotherConsumerReturnsMeanwhile() {
        long held = add(11);
        addRejected();
        QueueConsumer holder = fixture.open(null, 0, 1);
        dispatch();
        assertEquals(List.of(), receive(SELECTOR, 1));

        fixture.close(holder);

        assertEquals(List.of(held), receive(SELECTOR, 1));
    }

    @Test
    void shouldFindAMessageThatIsInsertedBeforeOthers() {
        long gap = ++lastNumber;
        addRejected();
        assertEquals(List.of(), receive(SELECTOR, 1));

        fixture.messages.put(gap, RandomSelectors.encode(new SampleMessage().with("weight", 11)));
        OrderedQueueInserter.add(
                fixture.queue, new OrderedQueueInserter.Entry(gap, gap, 100, 4, 0, SelectorQueueFixture.TRAITS, 0));

        assertEquals(List.of(gap), receive(SELECTOR, 1));
    }

    @Test
    void shouldLetSeveralConsumersContinueAtOnce() {
        addRejected();
        receive(SELECTOR, 1);
        fixture.readCount = 0;

        fixture.open(SELECTOR, 0, 1);
        fixture.open(SELECTOR, 0, 1);

        assertEquals(List.of(), dispatch());
        assertEquals(0, fixture.readCount);
    }

    @Test
    void shouldStayWithinTheBudgetAndReturnItWithTheQueue() {
        KeyIndexBudget budget = fixture.memory.keyIndexBudget();
        budget.setLimit(5_000);
        addRejected();

        for (int i = 0; i < 50; i++) {
            receive("weight > " + (10 + i), 1);
        }
        long usedBytes = budget.usedBytes();
        fixture.queue.retire();

        assertTrue(usedBytes > 0 && usedBytes <= 5_000, "usedBytes=" + usedBytes);
        assertEquals(0, budget.usedBytes());
    }
}
