package io.epona.perf.driver.jms;

import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.MessagePlan;
import io.epona.perf.workload.MessageProperties;
import io.epona.perf.workload.MessageSettings;
import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

/** A JMS session that sends each body as a BytesMessage, with the priority and properties of the workload. */
final class JmsBenchmarkProducer implements BenchmarkDriverProducer {
    static final String PART = "part";
    private static final String GROUP = "JMSXGroupID";

    private final Connection connection;
    private final Session session;
    private final Transaction transaction;
    private final MessageProducer producer;
    private final Destination[] destinations;
    private final MessagePlan plan;
    private final MessageProperties properties;
    private final int deliveryMode;
    private final int customers;

    /** Takes ownership of the connection. */
    JmsBenchmarkProducer(Connection connection, Session session, Destination[] destinations, BenchmarkWorkload workload)
            throws JMSException {
        this.connection = connection;
        this.session = session;
        this.destinations = destinations;
        transaction = Transaction.of(session);
        plan = new MessagePlan(workload);
        properties = new MessageProperties(workload);
        producer = session.createProducer(destinations.length == 1 ? destinations[0] : null);
        deliveryMode =
                workload.producerSettings().isPersistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT;
        customers = workload.messageSettings().customers();
    }

    @Override
    public void send(long sequence, byte[] body, int length) throws JMSException {
        Message message = message(sequence, body, length);
        int priority = plan.priority(sequence);
        if (destinations.length == 1) {
            producer.send(message, deliveryMode, priority, Message.DEFAULT_TIME_TO_LIVE);
        } else {
            producer.send(
                    destinations[plan.destinationIndex(sequence)],
                    message,
                    deliveryMode,
                    priority,
                    Message.DEFAULT_TIME_TO_LIVE);
        }
    }

    @Override
    public void send(long sequence, byte[] body, int length, SendCompletion completion) throws JMSException {
        Message message = message(sequence, body, length);
        CompletionListener listener = new CompletionAdapter(completion);
        int priority = plan.priority(sequence);
        if (destinations.length == 1) {
            producer.send(message, deliveryMode, priority, Message.DEFAULT_TIME_TO_LIVE, listener);
        } else {
            producer.send(
                    destinations[plan.destinationIndex(sequence)],
                    message,
                    deliveryMode,
                    priority,
                    Message.DEFAULT_TIME_TO_LIVE,
                    listener);
        }
    }

    private Message message(long sequence, byte[] body, int length) throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(body, 0, length);
        if (plan.hasParts()) {
            message.setIntProperty(PART, plan.part(sequence));
        }
        if (plan.hasGroups()) {
            message.setStringProperty(GROUP, "group-" + plan.group(sequence));
        }
        if (customers > 0) {
            message.setLongProperty(MessageSettings.CUSTOMER, sequence % customers);
        }
        for (int i = 0; i < properties.count(); i++) {
            if (properties.isText(i)) {
                message.setStringProperty(properties.name(i), properties.text(i, sequence));
            } else {
                message.setLongProperty(properties.name(i), properties.number(i, sequence));
            }
        }
        return message;
    }

    @Override
    public void begin() throws JMSException {
        transaction.begin();
    }

    @Override
    public void commit() throws JMSException {
        transaction.commit();
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }

    private record CompletionAdapter(SendCompletion completion) implements CompletionListener {
        @Override
        public void onCompletion(Message message) {
            completion.onConfirmed();
        }

        @Override
        public void onException(Message message, Exception e) {
            completion.onFailed(e);
        }
    }
}
