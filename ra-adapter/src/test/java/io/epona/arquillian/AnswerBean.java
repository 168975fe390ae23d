package io.epona.arquillian;

import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.MessageDriven;
import jakarta.inject.Inject;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;

/** The sample's bean, without its database. */
@MessageDriven(
        name = "OrderBean",
        activationConfig = {@ActivationConfigProperty(propertyName = "destination", propertyValue = "orders")})
public class AnswerBean implements MessageListener {
    @Inject
    private JMSContext context;

    @Override
    public void onMessage(Message order) {
        context.createProducer().send(context.createQueue("answers"), order);
    }
}
