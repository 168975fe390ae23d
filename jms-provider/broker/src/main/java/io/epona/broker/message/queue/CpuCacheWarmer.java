package io.epona.broker.message.queue;

import java.util.Iterator;

/**
 * Warms the CPU cache for the queues and consumers that are processed next. With thousands of them, processing one at a
 * time would stall on each pointer in turn. Here each loop follows one pointer for the whole batch, so that the cache
 * misses overlap.
 */
public final class CpuCacheWarmer {
    /** The maximum number of queues or consumers in a batch. */
    public static final int LIMIT = 32;

    /** The JMS default priority. */
    private static final int DEFAULT_PRIORITY = 4;

    /** Keeps the JIT compiler from eliminating the reads. */
    private int fetched;

    /** Warms the cache for queues that are about to receive a message each. Elements may be null. */
    public void beforeAdding(MessageQueue[] queues) {
        int sum = readQueues(queues);
        for (MessageQueue queue : queues) {
            QueuePriorityLane lane = queue == null ? null : queue.entries().lanes[DEFAULT_PRIORITY];
            sum += lane == null ? 0 : lane.foundIndex();
        }
        for (MessageQueue queue : queues) {
            QueueEntryChunk last = last(queue);
            sum += last == null ? 0 : last.size();
        }
        for (MessageQueue queue : queues) {
            QueueEntryChunk last = last(queue);
            sum += last == null ? 0 : (int) last.firstNumber();
        }
        fetched += sum;
    }

    private static QueueEntryChunk last(MessageQueue queue) {
        QueuePriorityLane lane = queue == null ? null : queue.entries().lanes[DEFAULT_PRIORITY];
        return lane == null ? null : lane.last();
    }

    private static int readQueues(MessageQueue[] queues) {
        int sum = 0;
        for (MessageQueue queue : queues) {
            sum += queue == null ? 0 : queue.number() + (queue.dispatcher() == null ? 1 : 0);
        }
        for (MessageQueue queue : queues) {
            sum += queue == null ? 0 : queue.entries().lanes.length + queue.lockedCount();
        }
        return sum;
    }

    /** Warms the cache for the queues that are dispatched next. There must be at least {@code count} of them. */
    public void beforeTurns(Iterable<MessageQueue> next, int count) {
        Iterator<MessageQueue> iterator = next.iterator();
        MessageQueue[] queues = new MessageQueue[count];
        for (int i = 0; i < count; i++) {
            queues[i] = iterator.next();
        }
        beforeAdding(queues);
        QueueConsumer[] consumers = new QueueConsumer[count];
        for (int i = 0; i < count; i++) {
            consumers[i] = queues[i].dispatcher().first();
        }
        fetched += readConsumers(consumers);
    }

    /** Warms the cache for consumers that are about to settle messages. Elements may be null. */
    public void beforeSettling(QueueConsumer[] consumers) {
        int sum = readConsumers(consumers);
        MessageQueue[] queues = new MessageQueue[consumers.length];
        for (int i = 0; i < consumers.length; i++) {
            queues[i] = consumers[i] == null ? null : consumers[i].queue();
        }
        fetched += sum;
        beforeAdding(queues);
    }

    private static int readConsumers(QueueConsumer[] consumers) {
        int sum = 0;
        for (QueueConsumer consumer : consumers) {
            sum += consumer == null ? 0 : consumer.priority() + (consumer.queue() == null ? 1 : 0);
        }
        for (QueueConsumer consumer : consumers) {
            sum += consumer == null ? 0 : consumer.inFlightCount();
        }
        for (QueueConsumer consumer : consumers) {
            sum += consumer == null ? 0 : consumer.touchForCpuCache();
        }
        return sum;
    }
}
