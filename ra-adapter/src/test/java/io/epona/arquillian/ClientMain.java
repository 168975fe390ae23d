package io.epona.arquillian;

import jakarta.annotation.Resource;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSDestinationDefinition;
import jakarta.jms.Queue;

/** An application client that defines a queue for its application, and sends to it in a local transaction. */
@JMSDestinationDefinition(
        name = "java:app/jms/fromClient",
        interfaceName = "jakarta.jms.Queue",
        destinationName = "fromClient")
public final class ClientMain {
    /** A relative name, as applications for GlassFish have them. */
    @Resource(lookup = "jms/epona")
    private static ConnectionFactory factory;

    @Resource(lookup = "java:app/jms/fromClient")
    private static Queue queue;

    private ClientMain() {}

    public static void main(String[] arguments) {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            context.createProducer().send(queue, "rolled back");
            context.rollback();
            context.createProducer().send(queue, "committed");
            context.commit();
        }
    }
}
