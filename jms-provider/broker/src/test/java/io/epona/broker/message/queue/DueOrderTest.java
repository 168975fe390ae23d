package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.page.SimulatedScratchFile;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The broker serves consumers between the releases of two chunks, as when it has to read the next one's page. */
class DueOrderTest implements EntryByEntrySender {
    private static final int CHUNK_CAPACITY = 8;
    private static final int COUNT = 10 * CHUNK_CAPACITY;
    private static final long DUE_MS = 1_000;

    private final QueueMemory memory =
            new QueueMemory(new QueueMemorySettings(CHUNK_CAPACITY, 0, SimulatedScratchFile::new));
    private final DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();
    private final MessageQueue queue = new MessageQueue(1, QueueName.ofQueue("q"), true, _ -> {}, deadlines, memory);
    private final List<Long> delivered = new ArrayList<>();

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
        delivered.add(chunk.number(index));
    }

    @Test
    void shouldDeliverMessagesWithTheSameDueTimeInOrder() {
        List<Long> sent = LongStream.rangeClosed(1, COUNT).boxed().toList();
        for (long number : sent) {
            queue.add(number, 8 * number, 100, 4, 0, DUE_MS, QueueEntryAttributes.of(1, false, 0));
        }
        QueueConsumer consumer = new QueueConsumer(queue, this, null);
        queue.attach(consumer);
        consumer.activate();
        consumer.addCredit(COUNT, 1 << 30);

        for (QueueEntryChunk chunk = deadlines.pollDue(DUE_MS); chunk != null; chunk = deadlines.pollDue(DUE_MS)) {
            QueueEntryDeadlines.onDeadline(queue, chunk, DUE_MS, queue::remove, queue::remove, queue::remove);
            queue.dispatch(new QueueDispatchTurn().begin(Long.MAX_VALUE, DUE_MS, COUNT, 1, queue::remove));
        }

        assertEquals(sent, delivered);
    }
}
