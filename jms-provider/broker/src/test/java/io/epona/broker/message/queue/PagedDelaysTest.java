package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What messages that become due in random order cost in page reads. The backlog is far larger than the cache. */
class PagedDelaysTest implements EntryByEntrySender {
    private static final int CHUNK_CAPACITY = 8;
    private static final int COUNT = 30_000 * CHUNK_CAPACITY;
    private static final int CACHE = 4 * 1024;
    private static final int SPREAD_MS = 100_000;
    /** More messages are due by then than a cursor can note one by one, but most chunks have none. */
    private static final int NOW_MS = 1_500;

    private final long seed = Seeds.any();
    private final QueueMemory memory =
            new QueueMemory(new QueueMemorySettings(CHUNK_CAPACITY, CACHE, SimulatedScratchFile::new));
    private final DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();
    private final MessageQueue queue = new MessageQueue(1, QueueName.ofQueue("q"), true, _ -> {}, deadlines, memory);
    private final List<Long> due = new ArrayList<>();
    private final List<Long> delivered = new ArrayList<>();

    PagedDelaysTest() {
        SplittableRandom random = new SplittableRandom(seed);
        for (long number = 1; number <= COUNT; number++) {
            int dueMs = 1 + random.nextInt(SPREAD_MS);
            queue.add(number, 8 * number, 100, 4, 0, dueMs, QueueEntryAttributes.of(1, false, 0));
            if (dueMs <= NOW_MS) {
                due.add(number);
            }
        }
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
        delivered.add(chunk.number(index));
    }

    private void release() {
        for (QueueEntryChunk chunk = deadlines.pollDue(NOW_MS); chunk != null; chunk = deadlines.pollDue(NOW_MS)) {
            QueueEntryDeadlines.onDeadline(queue, chunk, NOW_MS, queue::remove, queue::remove, queue::remove);
        }
    }

    private void dispatch() {
        QueueDispatchTurn turn = new QueueDispatchTurn();
        DispatchStopReason reason;
        do {
            reason = queue.dispatch(turn.begin(Long.MAX_VALUE, NOW_MS, 256, 1, queue::remove));
        } while (reason == DispatchStopReason.LIMIT);
    }

    private void assertAtMostOneReadPerDueMessage(Runnable work) {
        long before = memory.pager().readCount();
        work.run();
        long reads = memory.pager().readCount() - before;
        assertTrue(reads <= due.size(), "reads=" + reads + " due=" + due.size() + " seed=" + seed);
    }

    @Test
    void shouldReadOnlyChunksWithDueMessagesToReleaseThem() {
        assertAtMostOneReadPerDueMessage(this::release);

        assertEquals(COUNT - due.size(), queue.delayedCount(), "seed=" + seed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadOnlyChunksWithDueMessagesForAConsumerThatIsBehind(boolean isSelective) {
        QueueConsumer consumer = new QueueConsumer(queue, this, isSelective ? (_, _) -> true : null);
        queue.attach(consumer);
        consumer.activate();
        consumer.addCredit(COUNT, 1 << 30);
        dispatch();
        release();

        assertAtMostOneReadPerDueMessage(this::dispatch);

        assertEquals(due, delivered, "seed=" + seed);
    }
}
