package io.epona.broker.session;

import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.protocol.Protocol;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Recalls a message in flight that a move waits for. A prefetched one is returned at once. If the application has
 * received it, it may in turn wait for one that the move holds. Only the client knows whether its application waits or
 * works, so it decides. Event loop only.
 */
public final class DeliveryRecall {
    /** Longer than the usual timeout after which an application settles an incomplete batch. */
    private static final long STARVED_MS = 10_000;

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final ConnectionRegistry connections;
    private final DeliveryScheduler deliveries;
    private final BrokerFrameEncoder frames;
    private final BrokerEventLoop loop;
    /** By queue number. */
    private final Map<Integer, Blocker> blockers = new HashMap<>();

    private record Blocker(long messageNumber, long sinceNs) {}

    public DeliveryRecall(
            ConnectionRegistry connections,
            DeliveryScheduler deliveries,
            BrokerFrameEncoder frames,
            BrokerEventLoop loop) {
        this.deliveries = deliveries;
        this.connections = connections;
        this.frames = frames;
        this.loop = loop;
    }

    /** Called each time that the handover finds a queue's next message in flight. */
    public void onBlocked(MessageQueue queue, long messageNumber) {
        Blocker known = blockers.get(queue.number());
        boolean isNew = known == null || known.messageNumber() != messageNumber;
        if (isNew || loop.nanoTime() - known.sinceNs() >= INTERVAL_NS) {
            blockers.put(queue.number(), new Blocker(messageNumber, loop.nanoTime()));
            if (!isNew) {
                recall(queue, messageNumber);
            }
        }
    }

    /** The queue's other consumers may block the move next. They get no timeout, and only start to measure. */
    private void recall(MessageQueue queue, long messageNumber) {
        for (BrokerConnection connection : connections.from(0)) {
            if (connection.isGateway()
                    || connection.protocolVersion() < Protocol.RECALL_VERSION
                    || !connection.isUp()) {
                continue;
            }
            for (BrokerConsumer consumer : connection.consumers().all()) {
                if (consumer.queue() == queue && consumer.unacknowledgedCount() > 0 && consumer.isWritable()) {
                    long deliveryId = consumer.queueConsumer().deliveryIdOf(messageNumber);
                    deliveries.recallForMove(consumer.queueConsumer(), deliveryId);
                    frames.recallBatch(
                            connection.clientSocket(),
                            consumer.number(),
                            deliveryId == 0 ? Long.MAX_VALUE : STARVED_MS);
                }
            }
        }
    }

    /** Called when a handover's search begins or ends. */
    public void clear() {
        blockers.clear();
    }
}
