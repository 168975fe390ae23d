package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.PriorityRanges;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeliveryHorizonTest {
    private final MessageQueue queue = new MessageQueue(1, "orders", true, _ -> {});
    private final List<PriorityRanges> journal = new ArrayList<>(List.of(PriorityRanges.ALL));
    private int durableCount = 1;
    private boolean isReviewDue;
    private long lastNumber;
    private int deliveredCount;

    private QueueConsumer open(QueueEntryFilter filter) {
        queue.openHorizon(PriorityRanges.ALL, () -> PriorityRanges.NONE, () -> isReviewDue = true);
        QueueConsumer consumer = new QueueConsumer(
                queue,
                new ConsumerDeliverySender() {
                    @Override
                    public boolean isWritable() {
                        return true;
                    }

                    @Override
                    public void deliver(long firstId, QueueEntryChunk chunk, int from, int count) {
                        deliveredCount += count;
                        for (PriorityRanges afterCrash : journal.subList(durableCount - 1, journal.size())) {
                            assertTrue(afterCrash.contains(chunk.lane().priority(), chunk.number(from + count - 1)));
                        }
                    }
                },
                filter);
        queue.attach(consumer);
        consumer.activate();
        return consumer;
    }

    private void add(int count, int priority) {
        for (int i = 0; i < count; i++) {
            queue.add(++lastNumber, 0, 10, priority, 0, 0, QueueEntryAttributes.of(1, false, 0));
        }
    }

    private void cycle(QueueConsumer consumer, int credit, boolean isSynced) {
        consumer.clearCredit();
        consumer.addCredit(credit, Integer.MAX_VALUE);
        queue.dispatch(new QueueDispatchTurn().begin(durableCount, 0, credit, 1, null));
        if (isReviewDue) {
            isReviewDue = false;
            queue.horizon().review(durableCount, () -> credit, bound -> {
                consumer.forEachInFlight(
                        (chunk, index) -> assertTrue(bound.contains(chunk.lane().priority(), chunk.number(index))));
                journal.add(bound);
                return journal.size() - 1;
            });
        }
        consumer.takeInFlight(0, Long.MAX_VALUE, queue::remove);
        durableCount = isSynced ? journal.size() : durableCount;
    }

    @Test
    void shouldDeliverAllAndOnlyWithinEachBoundThatACrashCouldLeave() {
        Random random = new Random(Seeds.any());
        QueueConsumer consumer = open(null);
        for (int i = 0; i < 5_000; i++) {
            add(random.nextInt(20) == 0 ? random.nextInt(1_000) : 0, random.nextInt(3));
            cycle(consumer, 1 + random.nextInt(60), random.nextInt(5) == 0);
        }
        for (int i = 0; i < 1_000; i++) {
            cycle(consumer, 200, true);
        }

        assertEquals(lastNumber, deliveredCount);
    }

    @Test
    void shouldReadOnlyThePagesWithMessagesInFlightAtAShutdown() {
        QueueMemory memory = new QueueMemory(new QueueMemorySettings(8, 4 * 1024, SimulatedScratchFile::new));
        MessageQueue paged = new MessageQueue(1, QueueName.ofQueue("q"), true, _ -> {}, new DeadlineHeap<>(), memory);
        paged.add(1, 8, 100, 9, 0, 0, QueueEntryAttributes.of(1, false, 0));
        paged.entries().visit(1, 9, paged::lock);
        for (long number = 2; number < 10_000; number++) {
            paged.add(number, 8 * number, 100, number < 100 ? 9 : 4, 0, 0, QueueEntryAttributes.of(1, true, 0));
        }
        long before = memory.pager().readCount();
        assertEquals(
                List.of(new PriorityRanges.Range(9, 1, 1)),
                QueueDeliveryView.inFlight(paged).ranges());
        assertEquals(1, memory.pager().readCount() - before);
    }

    @Test
    void shouldWriteNothingWhileTheConsumerKeepsUp() {
        QueueConsumer consumer = open(null);
        for (int i = 0; i < 100; i++) {
            add(100, 4);
            cycle(consumer, 100, false);
        }

        assertEquals(List.of(PriorityRanges.ALL), journal);
    }

    @Test
    void shouldHardlySlowAConsumerThatOutrunsTheDisk() {
        QueueConsumer consumer = open(null);
        add(200_000, 4);
        for (int i = 0; i < 2_000; i++) {
            cycle(consumer, 100, i % 10 == 0);
        }

        assertTrue(deliveredCount > 180_000, "delivered=" + deliveredCount);
    }

    @Test
    void shouldNotWriteForEachMessageOfASparseSelector() {
        QueueConsumer consumer = open((chunk, index) -> chunk.number(index) % 200 == 0);
        add(100_000, 4);
        for (int i = 0; i < 1_000; i++) {
            cycle(consumer, 1, true);
        }

        assertEquals(500, deliveredCount);
        assertTrue(journal.size() < 25, "records=" + journal.size());
    }
}
