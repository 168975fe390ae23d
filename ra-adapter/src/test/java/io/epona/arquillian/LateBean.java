package io.epona.arquillian;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import java.util.concurrent.atomic.AtomicBoolean;

/** Replies without a transaction. Its first instance cannot be created, as if a service that it needs were down. */
@MessageDriven(activationConfig = @ActivationConfigProperty(propertyName = "destination", propertyValue = "late"))
public class LateBean implements MessageListener {
    private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

    @Resource
    private ConnectionFactory factory;

    @PostConstruct
    void start() {
        if (!HAS_FAILED.getAndSet(true)) {
            throw new EJBException("the first instance fails on purpose");
        }
    }

    @Override
    @TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
    public void onMessage(Message request) {
        try (JMSContext context = factory.createContext()) {
            if (request.getBooleanProperty("fail") && !request.getJMSRedelivered()) {
                throw new EJBException("the first delivery fails on purpose");
            }
            context.createProducer().send(request.getJMSReplyTo(), request.getBody(String.class));
        } catch (JMSException e) {
            throw new EJBException(e);
        }
    }
}
