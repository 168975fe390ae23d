package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.match.KeyIndexBudget;
import io.epona.broker.message.queue.SelectorQueueFixture.Delivery;
import io.epona.broker.message.selector.RandomSelectors;
import io.epona.broker.message.selector.SampleMessage;
import io.epona.buffer.NioBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of dispatch with indexed selectors, in reads and in heap. */
class IndexedDispatchTest {
    private static final int PROGRESS_BYTES = 400;

    private final SelectorQueueFixture fixture = new SelectorQueueFixture(true, QueueEntryChunk.CAPACITY);
    private final KeyIndexBudget heap = fixture.memory.keyIndexBudget();
    private long lastNumber;

    private static NioBuffer message(long number) {
        return RandomSelectors.encode(
                new SampleMessage().texts("ID:" + number, "ID:" + number, null).with("store", number % 500));
    }

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            fixture.add(++lastNumber, message(lastNumber), 100, 4, 0);
        }
    }

    private List<Long> dispatch() {
        return fixture.dispatch(Long.MAX_VALUE, 0).stream()
                .map(Delivery::number)
                .toList();
    }

    /** Consumes one message with a consumer of its own, and returns how many reads that took. */
    private int take(String field, long number) {
        fixture.readCount = 0;
        QueueConsumer consumer = fixture.open(field + " = 'ID:" + number + "'", 0, 10);
        assertEquals(List.of(number), dispatch());
        consumer.takeInFlight(1, 1, fixture.queue::remove);
        fixture.close(consumer);
        return fixture.readCount;
    }

    private void addIndexedBacklog(String field, int count) {
        add(count);
        for (int number = 1; number <= 15; number++) {
            take(field, number);
        }
    }

    @Test
    void shouldVisitOnlyTheConsumerThatAMessageMatches() {
        for (int store = 0; store < 500; store++) {
            fixture.open("store = " + store, 0, 10);
        }
        dispatch();
        fixture.visitCount = 0;

        for (int i = 0; i < 500; i++) {
            lastNumber += 136;
            add(1);
            assertEquals(List.of(lastNumber), dispatch());
        }

        assertEquals(2 * 500, fixture.readCount);
        assertTrue(fixture.visitCount < 8 * 500, "visits=" + fixture.visitCount);
    }

    @Test
    void shouldShareTheScanOfABacklog() {
        add(2_000);
        for (int store = 0; store < 500; store++) {
            fixture.open("store = " + store, 0, 10);
        }

        assertEquals(2_000, dispatch().size());
        assertTrue(fixture.readCount < 5 * 2_000, "reads=" + fixture.readCount);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JMSCorrelationID", "JMSMessageID"})
    void shouldFindAnIdInAPagedBacklogWithoutAScan(String field) {
        addIndexedBacklog(field, 10_000);
        long pagedIn = fixture.memory.pager().readCount();
        add(1);

        assertEquals(2, take(field, lastNumber));
        assertEquals(1, take(field, 8_000));
        assertTrue(pagedIn > 0 && fixture.memory.pager().readCount() <= pagedIn + 3);
    }

    @Test
    void shouldIndexNothingForASingleSelector() {
        add(100);

        assertEquals(100, take("JMSMessageID", 100));
        assertHasNoIndex(1);
    }

    @Test
    void shouldScanWhatTheBudgetHasNoRoomFor() {
        heap.setLimit(60_000);
        addIndexedBacklog("JMSMessageID", 7_000);
        add(3_000);

        take("JMSMessageID", lastNumber);
        take("JMSMessageID", 5_000);

        assertTrue(take("JMSMessageID", 100) > 1_000);
        assertTrue(heap.usedBytes() < 60_000 + 25_000, "bytes=" + heap.usedBytes());
    }

    @Test
    void shouldShrinkWithTheBacklog() {
        addIndexedBacklog("JMSMessageID", 17_000);
        long full = heap.usedBytes();
        for (long number = 1; number <= lastNumber; number++) {
            if (number % 1_000 != 0) {
                fixture.queue.entries().visit(number, 4, fixture.queue::remove);
            }
        }

        for (long number = 1_000; number < lastNumber; number += 1_000) {
            assertEquals(1, take("JMSMessageID", number));
        }
        assertTrue(heap.usedBytes() < full / 2, "bytes=" + heap.usedBytes() + " full=" + full);
        take("JMSMessageID", lastNumber);
        assertEquals(0, heap.usedBytes());
    }

    @Test
    void shouldDropAnIndexThatNobodyUses() {
        addIndexedBacklog("JMSMessageID", 100);
        assertTrue(heap.usedBytes() > 2 * PROGRESS_BYTES);

        add(5_000);

        assertHasNoIndex(2);
    }

    /** The budget also pays for the progress of each closed consumer's selector. */
    private void assertHasNoIndex(int closedSelectors) {
        assertTrue(heap.usedBytes() <= closedSelectors * PROGRESS_BYTES, "bytes=" + heap.usedBytes());
    }

    @Test
    void shouldFindMessagesThatAreInsertedAmongIndexedOnes() {
        addIndexedBacklog("JMSMessageID", 100);
        fixture.open("JMSMessageID = 'ID:1'", 0, 10);
        dispatch();

        for (long number = 1; number <= 2; number++) {
            OrderedQueueInserter.add(
                    fixture.queue,
                    new OrderedQueueInserter.Entry(number, number, 100, 4, 0, SelectorQueueFixture.TRAITS, 0));
        }

        assertEquals(List.of(1L), dispatch());
        take("JMSMessageID", 2);
    }
}
