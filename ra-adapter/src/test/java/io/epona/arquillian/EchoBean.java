package io.epona.arquillian;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.inject.Inject;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSDestinationDefinition;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;

/** Forwards from a topic to a queue. It defines both, and names no adapter. */
@JMSDestinationDefinition(name = "java:app/jms/calls", interfaceName = "jakarta.jms.Topic", destinationName = "calls")
@JMSDestinationDefinition(
        name = "java:global/jms/echoes",
        interfaceName = "jakarta.jms.Queue",
        destinationName = "echoes")
@MessageDriven(
        activationConfig =
                @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = "java:app/jms/calls"))
public class EchoBean implements MessageListener {
    @Inject
    private JMSContext context;

    @Resource(lookup = "java:global/jms/echoes")
    private Queue echoes;

    @Override
    public void onMessage(Message call) {
        try {
            context.createProducer().send(echoes, call.getBody(String.class));
        } catch (JMSException e) {
            throw new EJBException(e);
        }
    }
}
