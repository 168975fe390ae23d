package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Recovery of a queue: messages are restored in any order, rewritten, and removed. */
class RestoredQueueTest {
    private static final int PRIORITY = 4;

    private final MessageQueue queue = new MessageQueue(1, "orders", true, _ -> {});

    private void restore(long number, long position) {
        queue.recovery().restore(number, position, 100, PRIORITY, 0, 0, QueueEntryAttributes.of(1, false, 0));
    }

    private Map<Long, Long> positions() {
        Map<Long, Long> positions = new TreeMap<>();
        queue.entries().forEach((chunk, index) -> positions.put(chunk.number(index), chunk.position(index)));
        return positions;
    }

    private List<Long> deliver() {
        List<Long> delivered = new ArrayList<>();
        QueueConsumer consumer = new QueueConsumer(queue, new EntryByEntrySender() {
            @Override
            public boolean isWritable() {
                return true;
            }

            @Override
            public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
                delivered.add(chunk.number(index));
            }
        });
        queue.attach(consumer);
        consumer.activate();
        consumer.addCredit(100_000, 1 << 30);
        queue.dispatch(new QueueDispatchTurn().begin(Long.MAX_VALUE, 0, 100_000, 1, (_, _) -> {}));
        return delivered;
    }

    @Test
    void shouldDeliverRelocatedMessagesInTheirOriginalOrder() {
        for (long number = 1_000; number < 3_000; number++) {
            restore(number, number * 8);
        }
        for (long number = 1; number < 1_000; number++) {
            restore(number, 100_000 + number * 8);
        }
        restore(1_500, 200_000);
        queue.recovery().finishRecovery(0);

        assertEquals(2_999, queue.messageCount());
        assertEquals(200_000, positions().get(1_500L));
        List<Long> expected = new ArrayList<>(positions().keySet());
        assertEquals(expected, deliver());
    }

    @Test
    void shouldKeepTheDeliveryCountOfARewrittenMessage() {
        queue.recovery().restore(1, 8, 100, PRIORITY, 0, 0, QueueEntryAttributes.of(1, false, 3));
        queue.recovery().restore(1, 16, 100, PRIORITY, 0, 0, QueueEntryAttributes.of(2, false, 0));

        queue.entries().visit(1, PRIORITY, (chunk, index) -> {
            assertEquals(3, chunk.deliveryCount(index));
            assertEquals(16, chunk.position(index));
            assertEquals(2, QueueEntryAttributes.shares(chunk.traits(index)));
        });
    }

    @Test
    void shouldKeepTheLatestStateInAnyRecordOrder() {
        long seed = Seeds.any();
        Random random = new Random(seed);
        Map<Long, Long> model = new TreeMap<>();
        List<Long> numbers = new ArrayList<>();
        for (long number = 1; number <= 5_000; number++) {
            numbers.add(number);
        }
        for (int block = 0; block < 10; block++) {
            Collections.shuffle(numbers.subList(block * 500, (block + 1) * 500), random);
        }
        for (int i = 0; i < 20_000; i++) {
            long number = i < 5_000 ? numbers.get(i) : 1 + random.nextInt(5_000);
            if (i >= 5_000 && random.nextBoolean()) {
                queue.recovery().removeNumber(number);
                model.remove(number);
            } else {
                restore(number, i * 8L);
                model.put(number, i * 8L);
            }
        }
        queue.recovery().finishRecovery(0);

        assertEquals(model, positions(), "seed=" + seed);
        assertEquals(model.size(), queue.messageCount(), "seed=" + seed);
        assertEquals(new ArrayList<>(model.keySet()), deliver(), "seed=" + seed);
    }

    @Test
    void shouldWalkThroughAllRunsWhileTheIndexChanges() {
        for (long number = 1; number <= 2_000; number++) {
            restore(number, number * 8);
        }
        queue.recovery().finishRecovery(0);
        List<Long> seen = new ArrayList<>();

        long last = 0;
        for (QueueEntryChunk chunk = queue.entries().chunkAfter(PRIORITY, last);
                chunk != null;
                chunk = queue.entries().chunkAfter(PRIORITY, last)) {
            for (int i = 0; i < chunk.size(); i++) {
                last = chunk.number(i);
                seen.add(last);
            }
            for (long number = 1; number <= 600; number++) {
                queue.recovery().removeNumber(number);
            }
        }

        assertEquals(2_000, seen.size());
    }
}
