package io.epona.jms.receive;

import java.util.Arrays;

/**
 * Collects the deliveries that arrive together into a batch for each consumer, however the broker has framed them, so
 * that each session is locked once and its thread woken once. Waking it per message would often cost two context
 * switches each. With thousands of consumers their state is rarely in the CPU cache, so it is prefetched for all
 * batches. Event loop only.
 */
public final class DeliveryCollector {
    private static final int FIRST_CAPACITY = 16;
    /** The most deliveries to collect. */
    private static final int LIMIT = 256;

    /** Allocated anew each time: each reference stored in a long-lived array causes work for the garbage collector. */
    private ClientConsumer[] consumers;

    private DeliveryBatch[] batches;
    private int batchCount;
    private int deliveryCount;
    /** Keeps the JIT compiler from eliminating the prefetching reads. */
    private int fetched;

    /** Appends a delivery, and dispatches the batches if they are full. */
    public void add(ClientConsumer consumer, InboundDelivery delivery) {
        int last = consumer.collectorIndex();
        if (last < batchCount && consumers[last] == consumer && batches[last].priority() == delivery.priority()) {
            batches[last].append(delivery);
        } else {
            addBatch(consumer, new DeliveryBatch(delivery));
        }
        if (++deliveryCount == LIMIT) {
            dispatch();
        }
    }

    private void addBatch(ClientConsumer consumer, DeliveryBatch batch) {
        if (batchCount == 0) {
            consumers = new ClientConsumer[FIRST_CAPACITY];
            batches = new DeliveryBatch[FIRST_CAPACITY];
        } else if (batchCount == consumers.length) {
            consumers = Arrays.copyOf(consumers, LIMIT);
            batches = Arrays.copyOf(batches, LIMIT);
        }
        consumer.setCollectorIndex(batchCount);
        consumers[batchCount] = consumer;
        batches[batchCount++] = batch;
    }

    /** Dispatches the batches. Must be called before the sessions receive any other event. */
    public void dispatch() {
        if (batchCount == 0) {
            return;
        }
        try {
            warmCache();
            for (int from = 0, to; from < batchCount; from = to) {
                to = endOfSession(from);
                consumers[from].handler().onDeliveries(this, from, to);
            }
        } finally {
            batchCount = 0;
            deliveryCount = 0;
            consumers = null;
            batches = null;
        }
    }

    /** Returns the exclusive end of the batches, starting at this index, that belong to one session. */
    private int endOfSession(int from) {
        int to = from + 1;
        while (to < batchCount && consumers[to].handler() == consumers[from].handler()) {
            to++;
        }
        return to;
    }

    /** Warms the CPU cache in passes; each pass reads one level of indirection for all consumers. */
    private void warmCache() {
        int sum = 0;
        for (int i = 0; i < batchCount; i++) {
            sum += consumers[i].prefetch().touch() + consumers[i].deliveries().touch();
        }
        for (int i = 0; i < batchCount; i++) {
            sum += consumers[i].deliveries().touchComponents();
        }
        fetched += sum;
    }

    ClientConsumer consumer(int index) {
        return consumers[index];
    }

    DeliveryBatch batch(int index) {
        return batches[index];
    }
}
