package io.epona.ra.outbound;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;

/**
 * A producer that follows its session to another pooled connection, and keeps its settings. Single-threaded, like a
 * session.
 */
final class RebindingPooledProducer {
    private final PooledSessionBinding binding;
    private final PooledSessionMode mode;
    private JMSContext context;
    private JMSProducer producer;

    RebindingPooledProducer(PooledSessionBinding binding, PooledSessionMode mode) throws JMSException {
        this.binding = binding;
        this.mode = mode;
        this.context = binding.current().context();
        this.producer = JmsExceptionTranslator.get(context::createProducer);
    }

    /** For getters and setters. */
    JMSProducer settings() throws JMSException {
        binding.checkOpen();
        return producer;
    }

    /** For a send in the calling thread's transaction. */
    JMSProducer enlisted() throws JMSException {
        JMSContext current = mode.contextForSend();
        if (current != context) {
            producer = JmsExceptionTranslator.get(() -> copy(producer, current.createProducer()));
            context = current;
        }
        return producer;
    }

    private static JMSProducer copy(JMSProducer from, JMSProducer to) {
        from.getPropertyNames().forEach(name -> to.setProperty(name, from.getObjectProperty(name)));
        return to.setJMSCorrelationID(from.getJMSCorrelationID())
                .setDeliveryMode(from.getDeliveryMode())
                .setPriority(from.getPriority())
                .setTimeToLive(from.getTimeToLive())
                .setDeliveryDelay(from.getDeliveryDelay())
                .setDisableMessageID(from.getDisableMessageID())
                .setDisableMessageTimestamp(from.getDisableMessageTimestamp())
                .setJMSType(from.getJMSType())
                .setJMSReplyTo(from.getJMSReplyTo());
    }
}
