package io.epona.jms.receive;

import java.util.Arrays;

/**
 * Collects deliveries that arrive together and passes them to their sessions as a batch, so that each session is locked
 * once and its thread woken once. Waking it per message would often cost two context switches each. With thousands of
 * consumers their state is rarely in the CPU cache, so it is prefetched for the whole batch. Event loop only.
 */
public final class InboundDeliveryBatch {
    private static final int FIRST_CAPACITY = 16;
    private static final int LIMIT = 256;

    /** Allocated per batch: each reference stored in a long-lived array causes work for the garbage collector. */
    private ClientConsumer[] consumers;

    private InboundDelivery[] deliveries;
    private int count;
    /** Keeps the JIT compiler from eliminating the prefetching reads. */
    private int fetched;

    /** Appends a delivery, and dispatches the batch if it is full. */
    public void add(ClientConsumer consumer, InboundDelivery delivery) {
        if (count == 0) {
            consumers = new ClientConsumer[FIRST_CAPACITY];
            deliveries = new InboundDelivery[FIRST_CAPACITY];
        } else if (count == consumers.length) {
            consumers = Arrays.copyOf(consumers, LIMIT);
            deliveries = Arrays.copyOf(deliveries, LIMIT);
        }
        consumers[count] = consumer;
        deliveries[count] = delivery;
        count++;
        if (count == LIMIT) {
            dispatch();
        }
    }

    /** Dispatches the batch. Must be called before the sessions receive any other event. */
    public void dispatch() {
        if (count == 0) {
            return;
        }
        try {
            warmCache();
            for (int from = 0, to; from < count; from = to) {
                to = endOfSession(from);
                consumers[from].handler().onDeliveries(this, from, to);
            }
        } finally {
            count = 0;
            consumers = null;
            deliveries = null;
        }
    }

    /** Returns the exclusive end of the run of deliveries, starting at this index, that belong to one session. */
    private int endOfSession(int from) {
        int to = from + 1;
        while (to < count && consumers[to].handler() == consumers[from].handler()) {
            to++;
        }
        return to;
    }

    /** Warms the CPU cache in passes; each pass reads one level of indirection for all consumers. */
    private void warmCache() {
        int sum = 0;
        for (int i = 0; i < count; i++) {
            sum += consumers[i].number();
        }
        for (int i = 0; i < count; i++) {
            sum += consumers[i].prefetch().touch() + consumers[i].deliveries().touch();
        }
        for (int i = 0; i < count; i++) {
            sum += consumers[i].deliveries().touchComponents();
        }
        fetched += sum;
    }

    ClientConsumer consumer(int index) {
        return consumers[index];
    }

    InboundDelivery delivery(int index) {
        return deliveries[index];
    }
}
