package io.epona.bridge.flow;

import io.epona.bridge.provider.ProviderSession;
import io.epona.logging.AsyncLogger;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Receives a flow's messages in batches, and parks some in the same transaction. Confined to the flow's thread. */
final class FlowSource {
    private static final AsyncLogger LOG = AsyncLogger.of(FlowSource.class);

    private static final long POLL_MS = 500;

    /** Not 0, since some clients return nothing at once while their next messages are on the way. */
    private static final long LINGER_MS = 2;

    private static final long MAX_BATCH_BYTES = 4 * 1024 * 1024;
    private static final long MAX_BATCH_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final FlowSettings settings;
    private final FlowEnds ends;
    private final MessageReader reader;
    private final ProviderSession connection;
    private final MessageConsumer consumer;
    private MessageProducer parking;

    /** @param subscription the name of the durable subscription, if the source is a topic */
    FlowSource(
            FlowSettings settings, FlowEnds ends, MessageReader reader, ProviderSession connection, String subscription)
            throws JMSException {
        this.settings = settings;
        this.ends = ends;
        this.reader = reader;
        this.connection = connection;
        Session session = connection.session();
        Destination source = ends.source().in(session);
        consumer = ends.source().isTopic()
                ? session.createDurableSubscriber((Topic) source, subscription, settings.selector(), false)
                : session.createConsumer(source, settings.selector());
    }

    /** Empty if no message arrives for a while. */
    List<BatchEntry> receive() throws JMSException {
        List<BatchEntry> batch = new ArrayList<>();
        Message message = consumer.receive(POLL_MS);
        // With some clients, only this call asks the broker, and so tells an empty queue from a slow one.
        message = message == null ? consumer.receiveNoWait() : message;
        long startNs = System.nanoTime();
        long bytes = 0;
        while (message != null) {
            BatchEntry entry = reader.read(message);
            batch.add(entry);
            bytes += entry.size();
            boolean isFull = batch.size() == settings.batchSize()
                    || bytes >= MAX_BATCH_BYTES
                    || System.nanoTime() - startNs > MAX_BATCH_NS;
            message = isFull ? null : consumer.receive(LINGER_MS);
        }
        connection.checkConnected();
        return batch;
    }

    /** A broker can always store its own message again, which the target may not. It no longer expires. */
    void park(BatchEntry entry) throws JMSException {
        Message message = entry.original();
        LOG.warn(
                "message is parked: queue={} messageId={} reason={}",
                ends.parked(),
                message.getJMSMessageID(),
                entry.parkReason());
        Map<String, String> changes = new HashMap<>();
        changes.put(MessageReader.PARK_REASON, entry.parkReason());
        if (!message.propertyExists(MessageReader.MESSAGE_ID)) {
            // The parked copy gets an id and a timestamp of its own.
            changes.put(MessageReader.MESSAGE_ID, message.getJMSMessageID());
            changes.put(MessageReader.TIMESTAMP, Long.toString(message.getJMSTimestamp()));
        }
        // With these it would be parked again after a redrive, and then be dropped as a duplicate.
        Stream.of(MessageReader.PATH, MessageReader.DUPLICATE_ID, MessageReader.ARTEMIS_DUPLICATE_ID)
                .forEach(name -> changes.put(name, null));
        settings.source().changeProperties(message, changes);
        if (parking == null) {
            parking = connection.session().createProducer(ends.parked().in(connection.session()));
        }
        parking.send(message, DeliveryMode.PERSISTENT, message.getJMSPriority(), 0);
    }
}
