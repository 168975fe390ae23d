package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How long the runs of deliveries are, and how several consumers share them. */
class DeliveryRunTest {
    private static final int PRIORITY = 4;
    private static final int LENGTH = 100;
    private static final int RECORD_COUNT = 64;
    private static final long NOW_MS = 1_000;

    private final MessageQueue queue = new MessageQueue(
            1,
            QueueName.ofQueue("orders"),
            true,
            _ -> {},
            new DeadlineHeap<>(),
            new QueueMemory(QueueMemorySettings.UNPAGED));
    private final Verifier verifier = new Verifier();
    private final QueueDispatchTurn turn = new QueueDispatchTurn(verifier, LongUnaryOperator.identity());
    private long lastNumber;

    private static final class Verifier implements RunVerifier {
        private long damagedNumber;
        private int locatedCount;

        @Override
        public boolean verifyFirst(QueueEntryChunk chunk, int index) {
            locatedCount++;
            return verifyNext(chunk, index);
        }

        @Override
        public boolean verifyNext(QueueEntryChunk chunk, int index) {
            return chunk.number(index) != damagedNumber;
        }
    }

    private final class Worker implements ConsumerDeliverySender {
        private final QueueConsumer consumer = new QueueConsumer(queue, this);
        private final List<Integer> runs = new ArrayList<>();

        Worker(int credit, int creditBytes) {
            queue.attach(consumer);
            consumer.activate();
            consumer.addCredit(credit, creditBytes);
        }

        Worker() {
            this(10_000, 1 << 30);
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void deliver(long firstId, QueueEntryChunk chunk, int from, int count) {
            runs.add(count);
        }
    }

    /** Adds the messages in records of {@value #RECORD_COUNT}. */
    private void add(int count) {
        for (int i = 0; i < count; i++) {
            addOne(LENGTH);
        }
    }

    private void addOne(int length) {
        long position = lastNumber / RECORD_COUNT * 8;
        queue.add(++lastNumber, position, length, PRIORITY, 0, 0, QueueEntryAttributes.of(1, false, 0));
    }

    private void dispatch() {
        DispatchStopReason reason;
        do {
            reason = queue.dispatch(turn.begin(Long.MAX_VALUE, NOW_MS, 256, 1, queue::remove));
        } while (reason == DispatchStopReason.LIMIT);
    }

    private List<Worker> fourWorkers(boolean areRecallable) {
        List<Worker> workers = Stream.generate(Worker::new).limit(4).toList();
        workers.forEach(worker -> worker.consumer.onOpened(areRecallable));
        return workers;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void shouldLocateEachRecordOnce(int groupCount) {
        Worker worker = new Worker();
        for (int i = 0; i < 10 * RECORD_COUNT; i++) {
            add(1);
            if (groupCount > 0) {
                queue.setLastGroup(PRIORITY, MessageGroupKey.of(1L + i % groupCount << 40, false));
            }
        }

        dispatch();

        assertEquals(Collections.nCopies(10, RECORD_COUNT), worker.runs);
        assertEquals(10, verifier.locatedCount);
    }

    /** A message is delivered if any credit is left. */
    @ParameterizedTest
    @CsvSource({"20, 9999, 20", "99, 1999, 20", "99, 2000, 20", "99, 2001, 21"})
    void shouldEndARunWithTheCredit(int credit, int creditBytes, int count) {
        Worker worker = new Worker(credit, creditBytes);
        add(RECORD_COUNT);

        dispatch();

        assertEquals(List.of(count), worker.runs);
    }

    @Test
    void shouldDeliverALongMessageAlone() {
        Worker worker = new Worker();
        add(3);
        addOne(1 << 20);
        add(2);

        dispatch();

        assertEquals(List.of(3, 1, 2), worker.runs);
    }

    @Test
    void shouldLeaveOutADamagedMessage() {
        Worker worker = new Worker();
        add(10);
        verifier.damagedNumber = 4;

        dispatch();

        assertEquals(List.of(3, 6), worker.runs);
        assertEquals(1, queue.delayedCount());
    }

    @Test
    void shouldGiveWorkersThatCannotReturnMessagesOneAtATime() {
        List<Worker> workers = fourWorkers(false);
        add(4_000);

        dispatch();

        workers.forEach(worker -> assertEquals(Collections.nCopies(1_000, 1), worker.runs));
    }

    @Test
    void shouldShareFewMessagesEvenlyAmongRecallableWorkers() {
        List<Worker> workers = fourWorkers(true);
        add(12);

        dispatch();

        workers.forEach(worker -> assertEquals(List.of(1, 1, 1), worker.runs));
    }

    @Test
    void shouldGiveRecallableWorkersEqualSharesOfABacklogInLongRuns() {
        List<Worker> workers = fourWorkers(true);
        add(20_000);

        dispatch();

        for (Worker worker : workers) {
            int count = worker.consumer.inFlightCount();
            assertTrue(Math.abs(count - 5_000) <= 50, "count=" + count);
            assertTrue(worker.runs.size() <= count / 16, "runs=" + worker.runs.size());
        }
    }
}
