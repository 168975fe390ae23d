package io.epona.matrix;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConnectionFactoryDefinition;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;

/** Replies to each order in the delivery's transaction. */
@JMSConnectionFactoryDefinition(name = "java:app/jms/epona", resourceAdapter = "epona")
@MessageDriven(
        activationConfig = {
            @ActivationConfigProperty(propertyName = "destination", propertyValue = "orders"),
            @ActivationConfigProperty(propertyName = "resourceAdapter", propertyValue = "epona")
        })
public class ReplyBean implements MessageListener {
    @Resource(lookup = "java:app/jms/epona")
    private ConnectionFactory factory;

    @Override
    public void onMessage(Message order) {
        try (JMSContext context = factory.createContext()) {
            context.createProducer().send(context.createQueue("answers"), order.getBody(String.class));
        } catch (JMSException e) {
            throw new EJBException(e);
        }
    }
}
