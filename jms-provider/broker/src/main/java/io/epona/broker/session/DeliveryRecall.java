package io.epona.broker.session;

import io.epona.broker.destination.delivery.MovingKeyHolds;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.session.outbound.BrokerFrameEncoder;

/**
 * Recalls a message in flight that a move waits for. A prefetched one is returned at once. If the application has
 * received it, it may in turn wait for one that the move holds. Only the client knows whether its application waits or
 * works, so it decides. Event loop only.
 */
public final class DeliveryRecall {
    /** Longer than the usual timeout after which an application settles an incomplete batch. */
    private static final long STARVED_MS = 10_000;

    private final ConnectionRegistry connections;
    private final MovingKeyHolds holds;
    private final BrokerFrameEncoder frames;

    public DeliveryRecall(ConnectionRegistry connections, MovingKeyHolds holds, BrokerFrameEncoder frames) {
        this.holds = holds;
        this.connections = connections;
        this.frames = frames;
    }

    /** The queue's other consumers may block the move next. They get no timeout, and only start to measure. */
    public void recall(MessageQueue queue, long messageNumber) {
        for (BrokerConnection connection : connections.from(0)) {
            if (connection.isGateway() || !connection.isUp()) {
                continue;
            }
            for (BrokerConsumer consumer : connection.consumers().all()) {
                if (consumer.queue() == queue && consumer.unacknowledgedCount() > 0 && consumer.isWritable()) {
                    long deliveryId = consumer.queueConsumer().deliveryIdOf(messageNumber);
                    holds.recallForMove(consumer.queueConsumer(), deliveryId);
                    frames.recallBatch(
                            connection.clientSocket(),
                            consumer.number(),
                            deliveryId == 0 ? Long.MAX_VALUE : STARVED_MS);
                }
            }
        }
    }
}
