package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.testing.Extended;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** How much memory groups take is counted, not measured: everything that a queue and its consumer refer to. */
@Extended
class GroupFootprintTest {
    private static final int MOST_BYTES = 100;

    private final MessageQueue queue = new MessageQueue(1, "orders", true, _ -> {});
    private final QueueDispatchTurn turn = new QueueDispatchTurn();
    private final Random random = new Random(1);
    private long lastNumber;

    private final QueueConsumer consumer = new QueueConsumer(queue, new EntryByEntrySender() {
        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public Object session() {
            return queue;
        }

        @Override
        public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
            // The message stays in flight.
        }
    });

    private void handOut(int count) {
        for (int i = 0; i < count; i++) {
            lastNumber++;
            queue.add(lastNumber, lastNumber * 8, 1, 4, 0, 0, QueueEntryAttributes.of(1, false, 0));
            queue.setLastGroup(4, MessageGroupKey.of(random.nextLong(), false));
            queue.dispatch(turn.begin(Long.MAX_VALUE, 0, 256, 1, queue::remove));
        }
    }

    @Test
    void shouldStayWithinTheDocumentedMemoryPerActiveGroup() {
        queue.attach(consumer);
        consumer.limitInFlight(Integer.MAX_VALUE);
        consumer.activate();
        consumer.addCredit(Integer.MAX_VALUE, Integer.MAX_VALUE);
        // A structure that has just grown is emptier than usual, so measure repeatedly.
        handOut(100_000);
        while (lastNumber < 600_000) {
            handOut((int) lastNumber / 20);
            long bytes = ReachableBytes.from(queue, consumer);
            assertTrue(bytes <= MOST_BYTES * lastNumber, "groups=" + lastNumber + " bytes=" + bytes);
        }
        assertEquals(lastNumber, consumer.inFlightCount());
    }
}
