package io.epona.arquillian;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.ejb.MessageDrivenContext;
import jakarta.inject.Inject;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;

/** Answers each delivery of a request, and rolls back the first delivery if the request asks for that. */
@MessageDriven(
        activationConfig = {
            @ActivationConfigProperty(propertyName = "destination", propertyValue = "requests"),
            @ActivationConfigProperty(propertyName = "destinationType", propertyValue = "jakarta.jms.Queue")
        })
public class RequestBean implements MessageListener {
    @Inject
    private JMSContext context;

    @Resource
    private MessageDrivenContext container;

    @Override
    public void onMessage(Message request) {
        try {
            String reply = request.getBody(String.class) + " delivery=" + request.getIntProperty("JMSXDeliveryCount")
                    + " jms=" + context.getMetaData().getJMSVersion();
            context.createProducer().send(request.getJMSReplyTo(), reply);
            if (request.getBooleanProperty("rollback") && !request.getJMSRedelivered()) {
                container.setRollbackOnly();
            }
        } catch (JMSException e) {
            throw new EJBException(e);
        }
    }
}
