package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Consumer priorities and exclusive consumers. */
class ConsumerPriorityTest {
    private final MessageQueue queue = new MessageQueue(1, "orders", true, _ -> {});
    private long lastNumber;

    private final class Reader implements EntryByEntrySender {
        private final List<Long> delivered = new ArrayList<>();
        private final QueueConsumer consumer;

        Reader(int priority, int credit, QueueEntryFilter filter) {
            consumer = new QueueConsumer(queue, this, filter);
            queue.attach(consumer);
            consumer.setPriority(priority);
            consumer.activate();
            consumer.addCredit(credit, 1 << 30);
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
            delivered.add(chunk.number(index));
        }
    }

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            lastNumber++;
            queue.add(lastNumber, lastNumber * 8, 100, 4, 0, 0, QueueEntryAttributes.of(1, false, 0));
        }
        QueueDispatchTurn turn = new QueueDispatchTurn();
        while (queue.dispatch(turn.begin(Long.MAX_VALUE, 0, 256, 1, queue::remove)) == DispatchStopReason.LIMIT) {
            // Dispatch until idle.
        }
    }

    @Test
    void shouldServeHigherPriorityConsumersFirstAndRoundRobin() {
        Reader low = new Reader(-1, 10, null);
        Reader usual = new Reader(0, 10, null);
        Reader high = new Reader(5, 2, null);
        Reader other = new Reader(5, 2, null);

        add(6);

        assertEquals(List.of(1L, 3L), high.delivered);
        assertEquals(List.of(2L, 4L), other.delivered);
        assertEquals(List.of(5L, 6L), usual.delivered);
        assertEquals(List.of(), low.delivered);

        high.consumer.addCredit(1, 1 << 20);
        add(2);
        assertEquals(List.of(1L, 3L, 7L), high.delivered);
        assertEquals(List.of(5L, 6L, 8L), usual.delivered);
    }

    @Test
    void shouldGiveOthersWhatHigherPriorityConsumersDoNotSelect() {
        Reader usual = new Reader(0, 10, null);
        Reader high = new Reader(1, 10, (chunk, index) -> chunk.number(index) % 2 == 0);

        add(1);
        add(1);
        add(2);

        assertEquals(List.of(1L, 3L), usual.delivered);
        assertEquals(List.of(2L, 4L), high.delivered);
    }

    @Test
    void shouldSwitchConsumersOnceAllIsSettled() {
        queue.setExclusive(true);
        Reader first = new Reader(0, 2, null);
        Reader second = new Reader(0, 10, null);
        Reader third = new Reader(1, 10, null);
        add(4);
        assertEquals(List.of(1L, 2L), first.delivered);

        queue.detach(first.consumer);
        add(0);
        assertEquals(List.of(), third.delivered, "two messages are in flight yet");

        first.consumer.takeInFlight(1, 1, queue::remove);
        first.consumer.takeInFlight(2, 2, queue::requeue);
        add(0);
        assertEquals(List.of(2L, 3L, 4L), third.delivered);

        third.consumer.takeInFlight(1, 3, queue::remove);
        queue.setExclusive(false);
        add(4);
        assertEquals(2, second.delivered.size() + third.delivered.size() - 5);
    }
}
