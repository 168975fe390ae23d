package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.message.MessageGroupKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OrderedQueueInserterTest {
    private static final int TRAITS = QueueEntryAttributes.of(1, false, 0);
    private static final int LENGTH = 10;

    private final MessageQueue queue = new MessageQueue(1, "reader", true, _ -> {});

    private void insert(long number, long dueMs) {
        OrderedQueueInserter.add(
                queue, new OrderedQueueInserter.Entry(number, number, LENGTH, 0, dueMs, TRAITS, MessageGroupKey.NONE));
    }

    @Test
    void shouldKeepOrderCountersAndTimersWhenChunksAreSplit() {
        int count = 4 * QueueEntryChunk.CAPACITY;
        for (long number = 2; number <= count; number += 2) {
            queue.add(number, number, LENGTH, 0, 1_000, 0, TRAITS);
        }

        for (long number = 1; number < count; number += 2) {
            insert(number, number % 3 == 0 ? 500 : 0);
        }

        List<Long> numbers = new ArrayList<>();
        queue.entries().forEach((chunk, index) -> numbers.add(chunk.number(index)));
        assertEquals(LongStream.rangeClosed(1, count).boxed().toList(), numbers);
        List<String> problems = new ArrayList<>();
        new QueueConsistencyCheck(queue, true, problems::add).finish();
        assertEquals(List.of(), problems);
    }

    /** A checkpoint has written up to message 10, which has left the queue since. */
    @Test
    void shouldNotHideMessagesFromACheckpointInProgress() {
        queue.add(20, 20, LENGTH, 0, 0, 0, TRAITS);

        insert(5, 0);

        assertEquals(20, queue.entries().chunkAfter(0, 10).number(0));
    }
}
