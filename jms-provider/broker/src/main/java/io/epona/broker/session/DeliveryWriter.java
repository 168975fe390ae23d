package io.epona.broker.session;

import io.epona.broker.destination.delivery.DeliveryReader;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryTrace;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.queue.CpuCacheWarmer;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.session.outbound.DeliveryEncoding;
import java.util.function.Supplier;

/** Writes the frames of one consumer to its client's socket, and traces its deliveries. Event loop only. */
final class DeliveryWriter {
    private final CurrentConnectionSocket current;
    private final Supplier<String> client;
    private final int number;
    private final DeliveryScheduler scheduler;
    private final DeliveryReader reader;
    private final DeliveryTrace trace;
    private final BrokerFrameEncoder frames;

    /** Replaced whenever the consumer is opened on a socket. */
    private DeliveryEncoding encoding = new DeliveryEncoding(false);

    /** The trace event shared by all deliveries on a socket; null before the first. */
    private DeliveryTrace.DeliveryTraceDetail traceEvent;

    private int traceSlot = DeliveryTrace.NOWHERE;

    /** @param client describes the client for the trace */
    DeliveryWriter(
            CurrentConnectionSocket current,
            Supplier<String> client,
            int number,
            DeliveryScheduler scheduler,
            DeliveryReader reader,
            DeliveryTrace trace,
            BrokerFrameEncoder frames) {
        this.current = current;
        this.client = client;
        this.number = number;
        this.scheduler = scheduler;
        this.reader = reader;
        this.trace = trace;
        this.frames = frames;
    }

    /** Creates the writer of another consumer of this connection. */
    DeliveryWriter forConsumer(int otherNumber) {
        return new DeliveryWriter(current, client, otherNumber, scheduler, reader, trace, frames);
    }

    /** Called whenever the consumer is opened on a socket. */
    void onOpened(boolean acceptsBatches) {
        encoding = new DeliveryEncoding(acceptsBatches);
        // The client's address may have changed.
        traceEvent = null;
    }

    /** Names the messages that the client still has, so that their deliveries can omit them. */
    void setCached(long[] messageNumbers) {
        encoding.setCached(messageNumbers);
    }

    void writePrefetchLimit(ClientSocket socket, int limit) {
        frames.prefetchLimit(socket, number, limit);
    }

    void writeRecall(long deliveryId) {
        frames.recall(current.clientSocket(), number, deliveryId);
    }

    /**
     * Writes a run of messages.
     *
     * @param subscription null unless the consumer reads a non-durable one
     */
    void write(
            QueueConsumer consumer,
            NonDurableSubscription subscription,
            long firstId,
            QueueEntryChunk chunk,
            int from,
            int count) {
        if (traceEvent == null) {
            traceEvent = new DeliveryTrace.DeliveryTraceDetail(
                    consumer.queue().fullName(), DeliveryTrace.DELIVERED, client.get());
        }
        traceSlot = trace.onDelivered(chunk.number(from), count, traceEvent, traceSlot);
        scheduler.onDelivered(chunk, from, count, isHistory(subscription, chunk, from));
        ClientSocket socket = current.clientSocket();
        for (int i = 0; i < count; i++) {
            QueuedMessageReader message = reader.read(chunk, from + i, isHistory(subscription, chunk, from + i));
            if (reader.extendExpiration(chunk, from + i)) {
                encoding.disableCache();
            }
            frames.delivery(socket, number, firstId + i, chunk, from + i, message, encoding);
        }
    }

    private static boolean isHistory(NonDurableSubscription subscription, QueueEntryChunk chunk, int index) {
        return subscription != null && subscription.isHistorical(chunk.number(index));
    }

    /** See {@link CpuCacheWarmer}. */
    int touchForCpuCache() {
        return traceSlot + (traceEvent == null ? 1 : 0);
    }
}
