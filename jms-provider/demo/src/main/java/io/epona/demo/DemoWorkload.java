package io.epona.demo;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.SentMessages;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.List;

/**
 * The workload of a demo: makes its messages, and records what becomes of them.
 *
 * @param factory creates each worker's connection
 * @param ledger where the workers record their messages
 * @param outage is notified of confirmations and deliveries
 * @param latencies records the latency of blocking sends
 * @param bodyLength the size of each message body
 * @param intervalNs the time between two sends of a producer; 0 for unthrottled
 * @param batch the number of messages in a transaction
 */
record DemoWorkload(
        ConnectionFactory factory,
        DeliveryLedger ledger,
        OutageTimer outage,
        SendLatencies latencies,
        int bodyLength,
        long intervalNs,
        int batch) {
    /** One transaction in this many is rolled back on purpose, so that the ledger checks rollbacks too. */
    static final int ROLLBACK_INTERVAL = 50;

    private static final String STREAM = "stream";
    private static final String SEQUENCE = "sequence";
    private static final String SENT_NS = "sentNs";

    Connection connect() throws JMSException {
        return factory.createConnection();
    }

    /** Makes the accounts of a producer that sends to these destinations in turn. */
    List<SentMessages> streams(String producer, List<String> destinations) {
        return destinations.stream().map(d -> ledger.stream(producer, d)).toList();
    }

    /** @param uri {@code queue://name} or {@code topic://name} */
    static Destination destination(Session session, String uri) throws JMSException {
        String name = uri.substring(uri.indexOf("://") + "://".length());
        return uri.startsWith("topic://") ? session.createTopic(name) : session.createQueue(name);
    }

    Message message(Session session, SentMessages sent, int sequence, long sentNs) throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(new byte[bodyLength]);
        message.setIntProperty(STREAM, sent.id());
        if (sent.isGroup()) {
            message.setStringProperty("JMSXGroupID", "stream-" + sent.id());
        }
        message.setIntProperty(SEQUENCE, sequence);
        message.setLongProperty(SENT_NS, sentNs);
        return message;
    }

    /** Enters a delivery into a consumer's account, where it stays open. */
    void delivered(ReceivedMessages received, Message message) throws JMSException {
        received.delivered(message.getIntProperty(STREAM), message.getIntProperty(SEQUENCE));
        outage.delivered(message.getLongProperty(SENT_NS), System.nanoTime());
    }

    /** Notes that a send was confirmed that was due at this time. */
    void confirmedSend(long dueNs) {
        long endNs = System.nanoTime();
        outage.confirmed(endNs);
        latencies.record(dueNs, endNs);
    }
}
