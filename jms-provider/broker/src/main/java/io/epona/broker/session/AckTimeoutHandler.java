package io.epona.broker.session;

import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MovingKeyHolds;
import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.Demand;
import java.util.List;

/**
 * Takes deliveries back at the acknowledgement timeout, and counts and logs them. A client that applies the timeout
 * itself has already made their acknowledgement fail. A gateway's client could still acknowledge them, so its
 * connection is closed, or its gateway closes the consumer. Event loop only.
 */
public final class AckTimeoutHandler {
    private static final AsyncLogger LOGGER = AsyncLogger.of(AckTimeoutHandler.class);

    private final ConnectionRegistry connections;
    private final DeliveryScheduler deliveries;
    private final DeliveryStatistics statistics;
    private final MovingKeyHolds holds;
    private final ResponseSender responses;

    public AckTimeoutHandler(
            ConnectionRegistry connections,
            DeliveryScheduler deliveries,
            DeliveryStatistics statistics,
            MovingKeyHolds holds,
            ResponseSender responses) {
        this.connections = connections;
        this.deliveries = deliveries;
        this.statistics = statistics;
        this.holds = holds;
        this.responses = responses;
    }

    /**
     * Stops delivery to a stalled or recalled consumer until its next grant of credit, and requeues what was on its
     * way.
     */
    public void suspend(
            BrokerConnection connection,
            int number,
            long firstUnreceivedId,
            long nextDeliveryId,
            boolean isRecalled,
            boolean isWorking) {
        if (nextDeliveryId > ConsumerRequestHandler.MAX_DELIVERY_ID) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "delivery id is out of range: consumer=" + number + " nextDeliveryId=" + nextDeliveryId);
        }
        BrokerConsumer consumer = connection.consumers().find(number);
        if (consumer != null && !consumer.isClosed()) {
            if (isRecalled) {
                deliveries.onRecalled(consumer.queueConsumer(), nextDeliveryId, isWorking);
            } else {
                consumer.queueConsumer().suspend(nextDeliveryId);
            }
            consumer.requeueUndelivered(firstUnreceivedId, Long.MAX_VALUE);
        }
    }

    public void onDemand(BrokerConnection connection, int number, Demand demand, long nextDeliveryId) {
        BrokerConsumer consumer = connection.consumers().find(number);
        if (consumer != null && !consumer.isClosed()) {
            deliveries.onDemand(consumer.queueConsumer(), demand, nextDeliveryId);
        }
    }

    /** @param groupHash 0 for no group */
    public void keepGroup(BrokerConnection connection, int number, long groupHash) {
        BrokerConsumer consumer = connection.consumers().find(number);
        if (consumer != null && !consumer.isClosed()) {
            long key = groupHash == 0 ? MessageGroupKey.NONE : MessageGroupKey.of(groupHash, false);
            deliveries.keepGroup(consumer.queueConsumer(), key);
        }
    }

    public void onIsolationGranted(BrokerConnection connection) {
        deliveries.onIsolationGranted(connection.consumers().isolationTurn());
    }

    /**
     * Requeues the deliveries that a client has taken from its application. A resuming client may repeat the request.
     */
    public void timeOut(BrokerConnection connection, long request, int number, List<DeliveryIdRange> ranges) {
        BrokerConsumer consumer = connection.consumers().find(number);
        if (consumer != null) {
            long before = consumer.unacknowledgedCount();
            ranges.forEach(range -> consumer.fail(range.from(), range.to(), RedeliveryCause.FAILED));
            int count = (int) (before - consumer.unacknowledgedCount());
            if (count > 0) {
                record(connection, consumer, count, "messages are requeued");
            }
            connection.consumers().removeIfSettled(consumer);
        } else {
            connection.consumedQueues().flagReserved();
        }
        responses.doneWhenFlagged(connection, request);
    }

    /**
     * Like {@link #timeOut}, for what a {@link DeliveryRecall} has asked for. The application has not failed, so no
     * attempt is counted. Nor does the redelivery delay apply, which would let the held messages overtake.
     */
    public void onRecalled(BrokerConnection connection, long request, int number, List<DeliveryIdRange> ranges) {
        BrokerConsumer consumer = connection.consumers().find(number);
        if (consumer != null) {
            long before = consumer.unacknowledgedCount();
            ranges.forEach(range -> consumer.fail(range.from(), range.to(), RedeliveryCause.INTERRUPTED));
            if (consumer.unacknowledgedCount() < before) {
                holds.withholdLeavingKeys(consumer.queue());
                LOGGER.warn(
                        "a move has recalled a consumer's incomplete batch: {} messages={} consumer={} {}",
                        describe(consumer.queue().fullName()),
                        before - consumer.unacknowledgedCount(),
                        consumer.number(),
                        connection.describeClient());
            }
            connection.consumers().removeIfSettled(consumer);
        } else {
            connection.consumedQueues().flagReserved();
        }
        responses.doneWhenFlagged(connection, request);
    }

    /**
     * Closes the connection of an overdue consumer.
     *
     * @param ofOldest how that consumer's oldest delivery is requeued. No other can count as failed
     */
    void closeConnection(
            BrokerConnection connection, BrokerConsumer overdue, long timeoutMs, RedeliveryCause ofOldest) {
        record(connection, overdue, 1, "connection is closed");
        long oldest = overdue.queueConsumer().firstInFlight(Long.MIN_VALUE);
        overdue.requeue(oldest, oldest, ofOldest);
        connection.consumers().all().forEach(consumer -> consumer.requeueAll(RedeliveryCause.INTERRUPTED));
        connections.close(connection, ErrorCode.CONSUMER_TIMED_OUT, describe(overdue.queue(), timeoutMs));
    }

    /**
     * Prepares for a gateway to close an overdue consumer. The deliveries stay in flight until then, since the gateway
     * would report an acknowledgement that is already on its way as successful.
     *
     * @param ofOldest see {@link #closeConnection}
     */
    void awaitDetach(BrokerConnection connection, BrokerConsumer overdue, RedeliveryCause ofOldest) {
        record(connection, overdue, 1, "link is detached");
        overdue.progress().onTimedOut(overdue.queueConsumer().firstInFlight(Long.MIN_VALUE), ofOldest);
        for (BrokerConsumer consumer : overdue.session().consumers().values()) {
            consumer.progress().onSessionTimedOut();
        }
    }

    private void record(BrokerConnection connection, BrokerConsumer consumer, int count, String effect) {
        statistics.onTimedOut(consumer.queue(), count);
        LOGGER.warn(
                "acknowledgement timeout, {}: {} messages={} consumer={} {}",
                effect,
                describe(consumer.queue().fullName()),
                count,
                consumer.number(),
                connection.describeClient());
    }

    /** The reason that a client is given. */
    static String describe(MessageQueue queue, long timeoutMs) {
        return "acknowledgement timeout: " + describe(queue.fullName()) + " ackTimeoutMs=" + timeoutMs;
    }

    private static String describe(QueueName name) {
        return "destination=" + name.uri()
                + (name.subscription().isEmpty() ? "" : " subscription=" + name.subscription());
    }
}
