package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.broker.message.selector.MessageKeys;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.message.selector.RandomSelectors;
import io.epona.buffer.NioBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A paged queue of encoded messages, whose consumers either show it their selectors or only evaluate them. */
final class SelectorQueueFixture {
    static final int TRAITS = QueueEntryAttributes.of(1, false, 0);

    final QueueMemory memory;
    final MessageQueue queue;
    final Map<Long, NioBuffer> messages = new HashMap<>();
    final List<QueueConsumer> consumers = new ArrayList<>();
    final List<Delivery> deliveries = new ArrayList<>();
    int readCount;
    /** How often the dispatcher has considered a consumer. */
    int visitCount;

    private final boolean isIndexed;
    private final DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();

    record Delivery(long consumer, long number) {}

    SelectorQueueFixture(boolean isIndexed, int chunkCapacity) {
        this.isIndexed = isIndexed;
        memory = new QueueMemory(
                new QueueMemorySettings(chunkCapacity, 256L * chunkCapacity, SimulatedScratchFile::new));
        queue = new MessageQueue(1, QueueName.ofQueue("q"), true, _ -> {}, deadlines, memory);
    }

    private final class Filter implements QueueEntryFilter {
        private final MessageSelector selector;

        Filter(String text) {
            selector = RandomSelectors.parse(text);
        }

        private NioBuffer read(QueueEntryChunk chunk, int index) {
            readCount++;
            return messages.get(chunk.number(index));
        }

        @Override
        public boolean matches(QueueEntryChunk chunk, int index) {
            NioBuffer message = read(chunk, index);
            return selector.matches(message, 0, message.capacity());
        }

        @Override
        public MessageSelector selector() {
            return isIndexed ? selector : null;
        }

        @Override
        public boolean isSelectorOnly() {
            return isIndexed;
        }

        @Override
        public boolean readKeys(QueueEntryChunk chunk, int index, MessageKeys keys) {
            NioBuffer message = read(chunk, index);
            return keys.read(message, 0, message.capacity());
        }
    }

    private final class Sender implements EntryByEntrySender {
        private final long ordinal = queue.attachedCount();

        @Override
        public boolean isWritable() {
            visitCount++;
            return true;
        }

        @Override
        public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
            deliveries.add(new Delivery(ordinal, chunk.number(index)));
        }
    }

    QueueConsumer open(String selector, int priority, int credit) {
        QueueConsumer consumer = new QueueConsumer(queue, new Sender(), selector == null ? null : new Filter(selector));
        consumer.setPriority(priority);
        consumers.add(consumer);
        queue.attach(consumer);
        consumer.activate();
        consumer.addCredit(credit, Integer.MAX_VALUE);
        return consumer;
    }

    void close(QueueConsumer consumer) {
        consumers.remove(consumer);
        queue.detach(consumer);
        consumer.takeInFlight(0, Long.MAX_VALUE, queue::requeue);
    }

    /** The position of a message is its number. */
    void add(long number, NioBuffer message, int length, int priority, long dueMs) {
        messages.put(number, message);
        queue.add(number, number, length, priority, 0, dueMs, TRAITS);
    }

    /** Dispatches until idle, and returns the deliveries. */
    List<Delivery> dispatch(long durablePosition, long nowMs) {
        deliveries.clear();
        for (QueueEntryChunk due = deadlines.pollDue(nowMs); due != null; due = deadlines.pollDue(nowMs)) {
            QueueEntryDeadlines.onDeadline(queue, due, nowMs, queue::remove, queue::remove, queue::remove);
        }
        QueueDispatchTurn turn = new QueueDispatchTurn();
        DispatchStopReason reason = DispatchStopReason.LIMIT;
        for (int turns = 0; reason == DispatchStopReason.LIMIT; turns++) {
            assertTrue(turns < 100_000, "dispatch does not end");
            reason = queue.dispatch(turn.begin(durablePosition, nowMs, 256, 1, queue::remove));
            memory.compactor().run();
        }
        return List.copyOf(deliveries);
    }
}
