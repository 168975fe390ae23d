package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.testing.Extended;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The memory of a queue follows its live messages, and stays within the estimate for the heap budget. */
@Extended
class QueueFootprintTest {
    private static final int PRIORITY = 4;
    private static final int TRAITS = QueueEntryAttributes.of(1, false, 0);
    private static final long DUE_MS = 1_000;

    /** One message in this many stays, so that each has a chunk of its own. */
    private static final int PERIOD = QueueEntryChunk.CAPACITY + 8;

    private static final int STAYING = 400;
    private static final int BACKLOG = 100_000;

    /** As in the manual. */
    private static final int BYTES_PER_LONE_MESSAGE = 400;

    private static final int SPARED_BYTES = 17 * 21 * 1024;

    /** The queue, its consumers and their cursors. */
    private static final int FIXED_BYTES = 40 * 1024;

    private final DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();
    private final QueueMemory memory = new QueueMemory(QueueMemorySettings.UNPAGED);
    private final SparseChunkCompactor compactor = memory.compactor();
    private final MessageQueue queue =
            new MessageQueue(1, QueueName.ofQueue("orders"), true, _ -> {}, deadlines, memory);
    private final List<QueueConsumer> consumers = new ArrayList<>();
    private final List<Long> delivered = new ArrayList<>();
    private final List<Long> deliveryIds = new ArrayList<>();

    @Test
    void shouldFreeTheEntriesBetweenDelayedMessages() {
        QueueConsumer consumer = open(null);
        churn(consumer, number -> queue.add(number, number * 8, 1, PRIORITY, 0, DUE_MS, TRAITS));
        assertOnlyTheStayingCount();

        releaseDue();

        assertEquals(staying(), dispatch());
    }

    @Test
    void shouldFreeTheEntriesBetweenMessagesThatASelectorLeaves() {
        churn(open((chunk, index) -> !isStaying(chunk.number(index))), this::add);
        assertOnlyTheStayingCount();

        open(null);

        assertEquals(staying(), dispatch());
    }

    @Test
    void shouldFreeTheEntriesBetweenUnacknowledgedMessages() {
        QueueConsumer consumer = open(null);
        churn(consumer, this::add);
        assertOnlyTheStayingCount();

        consumer.takeInFlight(Long.MIN_VALUE, Long.MAX_VALUE, queue::requeue);

        assertEquals(staying(), dispatch());
    }

    @Test
    void shouldFreeTheEntriesBetweenMessagesOfABusyGroup() {
        QueueConsumer consumer = open(null);
        consumer.configureGroups(true, false);
        churn(consumer, number -> addToGroup(number, 1));
        assertOnlyTheStayingCount();

        for (long next : staying().subList(1, STAYING)) {
            consumer.takeInFlight(Long.MIN_VALUE, Long.MAX_VALUE, queue::remove);
            assertEquals(List.of(next), dispatch());
        }
    }

    @Test
    void shouldFreeTheEntriesThatRecoveryRemoves() {
        for (long number = 1; number <= STAYING * PERIOD; number++) {
            queue.recovery().restore(number, number * 8, 1, PRIORITY, 0, 0, TRAITS);
            if (number > 1 && !isStaying(number - 1)) {
                queue.recovery().removeNumber(number - 1);
            }
        }
        assertOnlyTheStayingCount();

        queue.recovery().finishRecovery(0);
        open(null);

        assertEquals(staying(), dispatch());
    }

    @Test
    void shouldKeepChunksDenseWhenRecoveryInterleavesRelocatedMessages() {
        for (long first : List.of(1L, 2L)) {
            for (long number = first; number <= BACKLOG; number += 2) {
                queue.recovery().restore(number, number * 8, 1, PRIORITY, 0, 0, TRAITS);
            }
        }
        queue.recovery().finishRecovery(0);

        assertAtMost(50L * BACKLOG);
        open(null);
        assertEquals(LongStream.rangeClosed(1, BACKLOG).boxed().toList(), dispatch());
    }

    @Test
    void shouldKeepHandlesAcrossCompactionAndRejectThoseOfRemovedEntries() {
        LongStream.rangeClosed(1, 100).forEach(this::add);
        QueueEntryChunk chunk = queue.entries().chunkAfter(PRIORITY, 0);
        int kept = chunk.handle(49);
        int removed = chunk.handle(0);
        LongStream.rangeClosed(1, 100)
                .filter(number -> number != 50)
                .forEach(number -> queue.entries().visit(number, PRIORITY, queue::remove));

        compactor.compactAllBut(0);
        add(101);

        assertEquals(0, chunk.resolve(kept));
        assertEquals(50, chunk.number(0));
        assertEquals(101, chunk.number(chunk.resolve(chunk.handle(chunk.size() - 1))));
        assertThrows(IllegalStateException.class, () -> chunk.resolve(removed));
    }

    @Test
    void shouldRequeueABacklogWithoutMemoryPerMessage() {
        QueueConsumer consumer = open(null);
        for (int i = 0; i < 3; i++) {
            open((_, _) -> false);
        }
        List<Long> numbers =
                LongStream.rangeClosed(1, BACKLOG).map(i -> 3 * i).boxed().toList();
        numbers.forEach(this::add);
        assertEquals(numbers, dispatch());

        consumer.takeInFlight(Long.MIN_VALUE, Long.MAX_VALUE, queue::requeue);

        assertAtMost(26L * BACKLOG);
        assertEquals(numbers, dispatch());
    }

    @Test
    void shouldRequeueABacklogOfGroupsWithoutMemoryPerMessage() {
        QueueConsumer consumer = open(null);
        LongStream.rangeClosed(1, BACKLOG).forEach(number -> addToGroup(number, number));
        List<Long> numbers = dispatch();

        consumer.takeInFlight(Long.MIN_VALUE, Long.MAX_VALUE, queue::requeue);

        assertAtMost(36L * BACKLOG);
        assertEquals(numbers, dispatch());
    }

    private QueueConsumer open(QueueEntryFilter filter) {
        QueueConsumer consumer = new QueueConsumer(
                queue,
                new EntryByEntrySender() {
                    @Override
                    public boolean isWritable() {
                        return true;
                    }

                    @Override
                    public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
                        delivered.add(chunk.number(index));
                        deliveryIds.add(deliveryId);
                    }
                },
                filter);
        queue.attach(consumer);
        consumer.limitInFlight(Integer.MAX_VALUE);
        consumer.activate();
        consumer.addCredit(Integer.MAX_VALUE, Integer.MAX_VALUE);
        consumers.add(consumer);
        return consumer;
    }

    private static boolean isStaying(long number) {
        return number % PERIOD == 0;
    }

    private static List<Long> staying() {
        return LongStream.rangeClosed(1, STAYING).map(i -> i * PERIOD).boxed().toList();
    }

    private void add(long number) {
        queue.add(number, number * 8, 1, PRIORITY, 0, 0, TRAITS);
    }

    private void addToGroup(long number, long group) {
        add(number);
        queue.setLastGroup(PRIORITY, MessageGroupKey.of(group * 0x9E3779B97F4A7C15L, false));
    }

    /** Adds messages, and acknowledges all but those that are to stay. */
    private void churn(QueueConsumer consumer, LongConsumer addStaying) {
        for (long last : staying()) {
            LongStream.range(last - PERIOD + 1, last).forEach(this::add);
            addStaying.accept(last);
            List<Long> numbers = dispatch();
            for (int i = 0; i < numbers.size(); i++) {
                if (!isStaying(numbers.get(i))) {
                    consumer.takeInFlight(deliveryIds.get(i), deliveryIds.get(i), queue::remove);
                }
            }
            compactor.run();
        }
    }

    private void releaseDue() {
        for (QueueEntryChunk chunk = deadlines.pollDue(DUE_MS); chunk != null; chunk = deadlines.pollDue(DUE_MS)) {
            QueueEntryDeadlines.onDeadline(queue, chunk, DUE_MS, queue::remove, queue::remove, queue::remove);
        }
    }

    private List<Long> dispatch() {
        delivered.clear();
        deliveryIds.clear();
        QueueDispatchTurn turn = new QueueDispatchTurn();
        DispatchStopReason reason = DispatchStopReason.LIMIT;
        while (reason == DispatchStopReason.LIMIT) {
            reason = queue.dispatch(turn.begin(Long.MAX_VALUE, 0, 256, 1, queue::remove));
        }
        return List.copyOf(delivered);
    }

    private void assertOnlyTheStayingCount() {
        assertEquals(STAYING, queue.messageCount());
        assertAtMost(STAYING * BYTES_PER_LONE_MESSAGE + SPARED_BYTES);

        compactor.compactAllBut(0);
        long[] estimate = {0};
        QueueHeapEstimator.count(queue, bytes -> estimate[0] += bytes);
        assertTrue(estimate[0] <= STAYING * BYTES_PER_LONE_MESSAGE, () -> "estimate=" + estimate[0]);
        assertAtMost(estimate[0]);
    }

    private void assertAtMost(long limit) {
        long bytes = ReachableBytes.from(queue, consumers);
        assertTrue(bytes <= limit + FIXED_BYTES, () -> "bytes=" + bytes + " limit=" + limit);
    }
}
