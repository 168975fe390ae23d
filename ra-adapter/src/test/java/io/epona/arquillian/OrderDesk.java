package io.epona.arquillian;

import jakarta.annotation.Resource;
import jakarta.ejb.EJBContext;
import jakarta.ejb.Stateless;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.inject.Inject;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;

/** Sends orders to the sample application, each in a container-managed transaction. */
@Stateless
public class OrderDesk {
    private static final int REPLY_TIMEOUT_MS = 30_000;

    @Inject
    private JMSContext context;

    @Resource
    private EJBContext container;

    public void order(String id) {
        context.createProducer().send(context.createQueue("orders"), id);
    }

    public void orderAndRollBack(String id) {
        order(id);
        container.setRollbackOnly();
    }

    @TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
    public void orderWithoutTransaction(String id) {
        order(id);
    }

    /** Receives the next reply. */
    public String reply() {
        try (JMSConsumer consumer = context.createConsumer(context.createQueue("answers"))) {
            return consumer.receiveBody(String.class, REPLY_TIMEOUT_MS);
        }
    }
}
