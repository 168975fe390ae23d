package io.epona.bridge.flow;

import io.epona.bridge.provider.MessageFeed;
import io.epona.bridge.provider.ProviderSession;
import io.epona.bridge.provider.UndeliverableMessageException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Receives a flow's messages in batches, and decides whether a batch may leave the source. <b>A message is deleted only
 * if the target has all of it, or an intact copy is parked.</b> Confined to the flow's thread.
 */
final class FlowSource {
    private static final long POLL_MS = 500;

    /** Not 0, since some clients return nothing at once while their next messages are on the way. */
    private static final long LINGER_MS = 2;

    private static final long MAX_BATCH_BYTES = 4 * 1024 * 1024;
    private static final long MAX_BATCH_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final MessageReader reader;
    private final ProviderSession connection;
    private final MessageFeed feed;
    private final ParkingQueue parking;
    private final BatchLimit limit;
    private UndeliverableMessageException undeliverable;

    // Of the current batch.
    private int maxCount;
    private long batchStartNs;
    private long batchBytes;

    FlowSource(
            MessageReader reader,
            ProviderSession connection,
            MessageFeed feed,
            ParkingQueue parking,
            BatchLimit limit) {
        this.reader = reader;
        this.connection = connection;
        this.feed = feed;
        this.parking = parking;
        this.limit = limit;
    }

    /**
     * Adds the next message to a batch, unless that is complete. An empty one is complete if no message arrives for a
     * while.
     *
     * @param batch empty, or as the last call has left it
     * @return whether it has added a message
     */
    boolean receiveInto(List<BatchEntry> batch) throws JMSException {
        try {
            Message message = batch.isEmpty() ? receiveFirst() : receiveNext(batch);
            if (message != null) {
                BatchEntry entry = reader.read(message, connection.session());
                batchBytes += entry.size();
                return batch.add(entry);
            }
        } catch (UndeliverableMessageException e) {
            undeliverable = e;
        } catch (JMSException | RuntimeException e) {
            limit.onReceiveFailed(batch.size() + 1);
            throw e;
        }
        connection.checkConnected();
        feed.checkDeliverable(0);
        return false;
    }

    /**
     * Leaves the time that the target took to begin the batch out of its limit, or a distant target would get batches
     * of one.
     */
    void onTargetBegun() {
        batchStartNs = System.nanoTime();
    }

    private Message receiveFirst() throws JMSException {
        maxCount = parking.problem().isPresent() ? 1 : limit.maxCount();
        Message message = feed.receive(POLL_MS);
        // With some clients, only this call asks the broker, and so tells an empty queue from a slow one.
        message = message == null ? feed.receive(0) : message;
        batchStartNs = System.nanoTime();
        batchBytes = 0;
        return message;
    }

    private Message receiveNext(List<BatchEntry> batch) throws JMSException {
        boolean isFull = batch.size() == maxCount
                || batchBytes >= MAX_BATCH_BYTES
                || System.nanoTime() - batchStartNs > MAX_BATCH_NS;
        return isFull || limit.endsBatch(batch.getLast().original()) ? null : feed.receive(LINGER_MS);
    }

    /** The message that has ended the last batch, after which this source receives nothing. */
    Optional<UndeliverableMessageException> undeliverable() {
        return Optional.ofNullable(undeliverable);
    }

    /**
     * Adds to the source's transaction a parked copy of each message that the target's transaction lacks.
     *
     * @return whether there was such a message
     * @throws MessageStaysException if the transaction must not be committed
     */
    boolean parkUnsent(List<BatchEntry> batch) throws JMSException, MessageStaysException {
        List<BatchEntry> unsent =
                batch.stream().filter(entry -> !entry.isSent()).toList();
        if (!unsent.isEmpty()) {
            parking.requireUsable(unsent.getFirst().parkReason());
            // Some brokers reject a send only when its transaction ends.
            limit.onParking(batch.size());
            try (MessageProducer producer = parking.producer(connection.session())) {
                for (BatchEntry entry : unsent) {
                    parking.park(entry, producer);
                }
            }
        }
        return !unsent.isEmpty();
    }

    /**
     * Adds the batch's deletion to the source's transaction, after {@link #parkUnsent}. The caller commits it once the
     * target's transaction is durable.
     */
    void acknowledge() throws JMSException {
        feed.acknowledge();
    }
}
