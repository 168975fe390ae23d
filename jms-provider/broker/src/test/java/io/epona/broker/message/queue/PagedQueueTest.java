package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.buffer.NioBuffer;
import io.epona.testing.Seeds;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Paging changes nothing about a queue's entries, and a restart or failover leaves them on disk. */
class PagedQueueTest {
    private static final int CACHE = 64 * 1024;
    private static final int COUNT = 100 * QueueEntryChunk.CAPACITY;
    private static final int PRIORITY = 4;
    private static final int TRAITS = QueueEntryAttributes.of(1, false, 0);
    private static final long NOW_MS = 1_000_000;

    private final SimulatedScratchFile disk = new SimulatedScratchFile();
    private final QueueMemory memory =
            new QueueMemory(new QueueMemorySettings(QueueEntryChunk.CAPACITY, CACHE, () -> disk));
    private final QueuePager pager = memory.pager();
    private final DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();
    private final MessageQueue paged = new MessageQueue(1, QueueName.ofQueue("q"), true, _ -> {}, deadlines, memory);
    private final MessageQueue unpaged = new MessageQueue(1, "q", true, _ -> {});

    private static List<String> entries(MessageQueue queue) {
        List<String> entries = new ArrayList<>();
        queue.entries()
                .forEach((chunk, i) -> entries.add(List.of(
                                chunk.number(i),
                                chunk.position(i),
                                chunk.length(i),
                                chunk.traits(i),
                                chunk.history(i),
                                chunk.state(i),
                                chunk.expirationMs(i),
                                chunk.dueMs(i),
                                chunk.group(i))
                        .toString()));
        return entries;
    }

    private static void fill(MessageQueue queue) {
        for (int number = 1; number <= COUNT; number++) {
            queue.add(number, 8L * number, 100, PRIORITY, 0, 0, TRAITS);
        }
    }

    /** Restores the paged queue from what a checkpoint holds of the other one. */
    private void restore() {
        PackedEntries written = new PackedEntries();
        PackedEntries read = new PackedEntries();
        NioBuffer buffer = new NioBuffer();
        unpaged.entries().forEachChunk(chunk -> {
            written.pack(chunk);
            buffer.wrap(written.bytes());
            read.copy(buffer, 0, written.length(), written.count(), written.summary());
            paged.recovery().restore(PRIORITY, read);
        });
    }

    /** Returns the handle that each message had when it was added, by its number. */
    private static int[] fillAndChange(MessageQueue queue, long seed) {
        Random random = new Random(seed);
        int[] handles = new int[COUNT + 1];
        for (int number = 1; number <= COUNT; number++) {
            boolean isUnusual = number > COUNT / 2 && random.nextInt(50) == 0;
            int priority = random.nextInt(3);
            queue.add(
                    number,
                    isUnusual ? ~number : 8L * random.nextInt(1 << 20),
                    random.nextInt(1 << 20),
                    priority,
                    random.nextInt(10) == 0 ? NOW_MS + number : 0,
                    random.nextInt(10) == 0 ? NOW_MS + number : 0,
                    QueueEntryAttributes.of(1 + random.nextInt(3), isUnusual, 0));
            queue.entries()
                    .visit(
                            number,
                            priority,
                            (chunk, index) -> handles[(int) chunk.number(index)] = chunk.handle(index));
            if (random.nextBoolean()) {
                queue.setLastGroup(priority, MessageGroupKey.of(random.nextLong(), random.nextBoolean()));
            }
        }
        for (int number = COUNT / 4; number < COUNT / 3; number++) {
            switch (random.nextInt(20)) {
                case 0 -> ReclaimedMessageLocks.lockNumber(queue, number, (_, _) -> {});
                case 1 -> {
                    int history = DeliveryHistory.of(1 + random.nextInt(0xFFFF), random.nextBoolean());
                    ReclaimedMessageLocks.lockNumber(queue, number, (chunk, index) -> chunk.setHistory(index, history));
                }
                default -> queue.recovery().removeNumber(number);
            }
        }
        queue.memory.compactor().compactAllBut(0);
        return handles;
    }

    @Test
    void shouldKeepEveryStateOfAnEntryWithinTheCache() {
        long seed = Seeds.any();

        int[] handles = fillAndChange(paged, seed);
        fillAndChange(unpaged, seed);

        assertEquals(entries(unpaged), entries(paged), "seed=" + seed);
        paged.entries()
                .forEach((chunk, index) -> assertEquals(index, chunk.resolve(handles[(int) chunk.number(index)])));
        assertTrue(pager.residentBytes() <= CACHE, "seed=" + seed);
    }

    private List<MessageQueue> newQueues(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new MessageQueue(2 + i, QueueName.ofQueue("q" + i), true, _ -> {}, deadlines, memory))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"20, 1", "20, 20", "400, 1", "400, 400"})
    void shouldAppendToManyQueuesWithoutPagingIn(int queueCount, int shares) {
        List<MessageQueue> queues = newQueues(queueCount);
        int traits = QueueEntryAttributes.of(shares, false, 0);

        for (int number = 1; number <= 600; number++) {
            for (MessageQueue queue : queues) {
                queue.add(number, 8L * number, 100, PRIORITY, 0, 0, traits);
            }
            memory.compactor().run();
        }

        assertEquals(0, pager.readCount());
        assertTrue(pager.residentBytes() <= CACHE);
        List<Long> numbers = new ArrayList<>();
        queues.get(queueCount / 2).entries().forEach((chunk, index) -> numbers.add(chunk.number(index)));
        assertEquals(LongStream.rangeClosed(1, 600).boxed().toList(), numbers);
    }

    /** Compaction does that for each message that it moves. */
    @Test
    void shouldReadEachPageOnceToVisitTheMessagesInAllSubscriptions() {
        List<MessageQueue> queues = newQueues(40);
        int traits = QueueEntryAttributes.of(queues.size(), false, 0);
        LongStream.rangeClosed(1, 600)
                .forEach(number -> queues.forEach(queue -> queue.add(number, 8, 100, PRIORITY, 0, 0, traits)));
        long chunkCount = (long) queues.size()
                * queues.getFirst().entries().lanes[PRIORITY].chunks().size();

        for (int number = 1; number <= 600; number++) {
            for (MessageQueue queue : queues) {
                queue.entries().visit(number, PRIORITY, (chunk, index) -> chunk.relocate(index, 16, queues.size()));
            }
        }

        assertTrue(pager.readCount() <= chunkCount, "readCount=" + pager.readCount() + " chunkCount=" + chunkCount);
    }

    @Test
    void shouldKeepTheLastChunkOfASlowQueueWhileABusyOneFillsTheCache() {
        MessageQueue slow = newQueues(1).getFirst();

        for (int number = 1; number <= 10 * COUNT; number++) {
            (number % 5_000 == 0 ? slow : paged).add(number, 8L * number, 100, PRIORITY, 0, 0, TRAITS);
        }

        assertEquals(1, slow.entries().lanes[PRIORITY].chunks().size());
    }

    @Test
    void shouldCheckpointHighDeliveryCountsWithAndWithoutTheirFlag() {
        fill(unpaged);
        for (int number = 1; number <= COUNT; number++) {
            unpaged.recovery().restoreRequeued(number, DeliveryHistory.of(-number & 0xFFFF, number % 3 == 0), 0);
        }

        restore();

        assertEquals(entries(unpaged), entries(paged));
    }

    @Test
    void shouldWriteNothingWhileTheBacklogFitsTheCache() {
        for (int number = 1; number <= COUNT; number++) {
            paged.add(number, 8L * number, 100, PRIORITY, 0, 0, TRAITS);
            paged.recovery().removeNumber(number - 1_000);
        }

        assertEquals(0, disk.length());
    }

    @Test
    void shouldCheckpointAndReportWithoutPagingIn() {
        fill(paged);
        PackedEntries packed = new PackedEntries();
        long[] count = {0};

        paged.entries().forEachChunk(chunk -> {
            packed.pack(chunk);
            count[0] += packed.count();
        });

        assertEquals(COUNT, count[0]);
        assertEquals(1, QueueStatistics.of(paged).oldestNumber());
        assertEquals(0, pager.readCount());
    }

    @Test
    void shouldRecoverGroupsDelaysAndExpirationsWithoutPagingIn() {
        for (int number = 1; number <= COUNT; number++) {
            long dueMs = number <= COUNT / 2 ? NOW_MS - number : NOW_MS + number;
            unpaged.add(number, 8L * number, 100, PRIORITY, 2 * NOW_MS + number, dueMs, TRAITS);
            unpaged.setLastGroup(PRIORITY, MessageGroupKey.of(number * 8L, false));
        }

        restore();
        paged.recovery().finishRecovery(NOW_MS);

        assertEquals(0, pager.readCount());
        assertEquals(COUNT / 2, paged.delayedCount());
        assertEquals(unpaged.byteCount(), paged.byteCount());
        assertEquals(NOW_MS + COUNT / 2 + 1, deadlines.nextMs());
        unpaged.recovery().finishRecovery(NOW_MS);
        assertEquals(entries(unpaged), entries(paged));
    }

    @Test
    void shouldPageInOnlyAChunkThatIsPartlyDueAtRecovery() {
        for (int number = 1; number <= COUNT; number++) {
            unpaged.add(number, 8L * number, 100, PRIORITY, 0, NOW_MS + number, TRAITS);
        }

        restore();
        paged.recovery().finishRecovery(NOW_MS + COUNT / 2 + 7);

        assertEquals(1, pager.readCount());
        assertEquals(COUNT / 2 - 7, paged.delayedCount());
    }

    @Test
    void shouldPassADelayedBacklogWithoutPagingIn() {
        for (int number = 1; number <= COUNT; number++) {
            unpaged.add(number, 8L * number, 100, PRIORITY, 0, number < COUNT ? 2 * NOW_MS : 0, TRAITS);
        }
        restore();
        paged.recovery().finishRecovery(NOW_MS);

        assertEquals(COUNT, QueueStatistics.of(paged).oldestNumber());

        assertEquals(1, pager.readCount());
    }

    @Test
    void shouldStayWithinTheCacheWhileAFullDiskIsDrainedSelectively() {
        fill(paged);
        disk.setSpace(disk.length());

        for (int number = 1; number <= COUNT; number += 100) {
            paged.recovery().removeNumber(number);
        }

        assertTrue(pager.residentBytes() <= 2 * CACHE, "residentBytes=" + pager.residentBytes());
    }

    @Test
    void shouldReturnTheHeapOfSkippedMessagesWhileOthersRemain() {
        BusyGroupSkippedMessages skipped = new BusyGroupSkippedMessages(memory.deliveryBudget(), paged, _ -> true);
        long stuck = MessageGroupKey.of(1L << 40, false);
        long busy = MessageGroupKey.of(2L << 40, false);
        for (int number = 1; number <= COUNT; number++) {
            skipped.add(number % 1_000 == 0 ? stuck : busy, number);
        }

        for (int number = 1; number <= COUNT; number++) {
            if (number % 1_000 != 0) {
                assertEquals(number, skipped.first(busy));
                skipped.remove(busy, number);
            }
        }

        assertEquals(1_000, skipped.first(stuck));
        assertTrue(memory.deliveryBudget().usedBytes() < 5_000);
    }

    @Test
    void shouldStayInTheHeapUntilAFullDiskHasSpaceAgain() {
        disk.setSpace(10_000);
        fill(unpaged);
        restore();
        assertTrue(pager.isFailing());
        assertTrue(pager.residentBytes() > CACHE);
        assertEquals(entries(unpaged), entries(paged));

        disk.setSpace(Integer.MAX_VALUE);
        pager.trim();

        assertFalse(pager.isFailing());
        assertTrue(pager.residentBytes() <= CACHE);
        assertEquals(entries(unpaged), entries(paged));
    }

    @Test
    void shouldNeitherDeliverNorCheckpointADamagedPage() {
        fill(paged);
        disk.flipBit(0);
        QueueEntryChunk first = paged.entries().chunkAfter(PRIORITY, 0);

        assertThrows(UncheckedIOException.class, () -> first.position(0));
        assertThrows(UncheckedIOException.class, () -> new PackedEntries().pack(first));
    }

    @Test
    void shouldFreeADeletedQueueWithoutPagingIn() {
        for (int number = 1; number < 100; number++) {
            paged.add(number, 8, 100, 0, 0, 0, TRAITS);
        }
        QueueEntryChunk first = paged.entries().chunkAfter(0, 0);
        int handle = first.handle(0);
        paged.lock(first, 0);
        fill(paged);

        paged.retire();

        assertEquals(0, pager.readCount());
        assertEquals(0, pager.heapBytes());
        assertEquals(0, memory.deliveryBudget().usedBytes());
        assertThrows(IllegalStateException.class, () -> first.resolve(handle));
    }
}
