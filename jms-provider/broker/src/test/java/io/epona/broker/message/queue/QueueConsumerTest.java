package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The state that a consumer reports. */
class QueueConsumerTest {
    private final MessageQueue queue = new MessageQueue(1, "orders", true, _ -> {});
    private final QueueConsumer consumer = new QueueConsumer(queue, new EntryByEntrySender() {
        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
            // The test does not need the delivery.
        }
    });

    private void add(int from, int to) {
        for (int number = from; number <= to; number++) {
            queue.add(number, number * 8L, 100, 4, 0, 0, QueueEntryAttributes.of(1, false, 0));
        }
    }

    private void dispatch(long nowMs) {
        queue.dispatch(new QueueDispatchTurn().begin(Long.MAX_VALUE, nowMs, 1_000, 1, (_, _) -> {}));
    }

    @Test
    void shouldBlockOthersWhileItHoldsMessagesAndMoreWait() {
        queue.attach(consumer);
        consumer.activate();
        consumer.addCredit(2, 1 << 30);
        add(1, 2);
        dispatch(1_000);
        assertFalse(consumer.isHoldingUp(1_000), "nothing waits");

        add(3, 3);
        assertFalse(consumer.isHoldingUp(999), "not so long");
        assertTrue(consumer.isHoldingUp(1_000));

        consumer.takeInFlight(1, 2, queue::remove);
        assertFalse(consumer.isHoldingUp(1_000), "it has none");
        consumer.addCredit(1, 1 << 30);
        dispatch(5_000);
        add(4, 4);
        assertFalse(consumer.isHoldingUp(4_999));
        assertTrue(consumer.isHoldingUp(5_000));
    }

    @Test
    void shouldCountWhatItsClientHasNotYetTaken() {
        queue.attach(consumer);
        consumer.activate();
        consumer.addCredit(10, 1 << 30);
        add(1, 6);
        dispatch(1);
        assertEquals(6, consumer.prefetchedCount());

        consumer.addCredit(4, 1 << 30);
        assertEquals(2, consumer.prefetchedCount());
        assertEquals(6, consumer.inFlightCount());
    }
}
