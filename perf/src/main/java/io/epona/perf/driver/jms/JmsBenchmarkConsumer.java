package io.epona.perf.driver.jms;

import io.epona.perf.driver.BenchmarkDeliveryListener;
import io.epona.perf.driver.BenchmarkDriverConsumer;
import io.epona.perf.driver.BenchmarkPollingConsumer;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ConsumerSettings;
import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import io.epona.perf.workload.MessageProperties;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;

/** A JMS session that consumes with listeners, or with {@code receive} on a thread of its own. */
final class JmsBenchmarkConsumer implements BenchmarkDriverConsumer {
    private final Connection connection;
    private final Transaction transaction;
    private final ConsumerSettings consuming;
    private final MessageProperties properties;
    private final BenchmarkDeliveryListener listener;
    private BenchmarkPollingConsumer receiver;
    private byte[] body = new byte[0];

    /** Takes ownership of the connection. */
    JmsBenchmarkConsumer(
            Connection connection, Session session, BenchmarkWorkload workload, BenchmarkDeliveryListener listener) {
        this.connection = connection;
        this.listener = listener;
        consuming = workload.consuming();
        properties = new MessageProperties(workload);
        transaction = Transaction.of(session);
    }

    /** Adds a consumer of the session. Only listeners allow more than one. */
    void add(MessageConsumer consumer, int destination) throws JMSException {
        if (consuming.usesListener()) {
            consumer.setMessageListener(message -> onMessage(message, destination));
        } else {
            receiver = new BenchmarkPollingConsumer(() -> receiveBatch(consumer, destination), connection, listener);
        }
    }

    @Override
    public void start() throws JMSException {
        connection.start();
        if (receiver != null) {
            receiver.start();
        }
    }

    private void onMessage(Message message, int destination) {
        try {
            deliver(message, destination);
        } catch (JMSException | RuntimeException e) {
            listener.onFailure(e);
        }
    }

    /** Passes a message of another type as an empty body, which is not one of the measurement's. */
    private void deliver(Message message, int destination) throws JMSException {
        int length = 0;
        if (message instanceof BytesMessage bytes) {
            length = Math.toIntExact(bytes.getBodyLength());
            if (length > body.length) {
                body = new byte[length];
            }
            length = Math.max(0, bytes.readBytes(body, length));
            for (int i = 0; i < properties.count(); i++) {
                if (message.getObjectProperty(properties.name(i)) == null) {
                    throw new JMSException("message lacks a property: name=" + properties.name(i));
                }
            }
        }
        listener.onMessage(body, length, destination);
    }

    /** Ends the batch early when a receive times out, so that no transaction stays open for long. */
    private void receiveBatch(MessageConsumer consumer, int destination) throws JMSException {
        boolean isTransacted = consuming.acknowledge() == Acknowledge.TRANSACTED;
        if (isTransacted) {
            transaction.begin();
        }
        Message last = null;
        for (int count = 0; count < consuming.batch(); count++) {
            Message message = consumer.receive(BenchmarkPollingConsumer.POLL_MS);
            if (message == null) {
                break;
            }
            deliver(message, destination);
            last = message;
        }
        if (isTransacted) {
            commit();
        } else if (last != null && consuming.acknowledge() == Acknowledge.CLIENT) {
            last.acknowledge();
        }
    }

    private void commit() throws JMSException {
        try {
            transaction.commit();
            listener.onCommit();
        } catch (TransactionRolledBackException e) {
            if (!listener.onRollback()) {
                throw e;
            }
        }
    }

    @Override
    public void close() throws Exception {
        if (receiver == null) {
            connection.close();
        } else {
            receiver.close();
        }
    }
}
