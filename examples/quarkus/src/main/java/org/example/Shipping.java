package org.example;

import io.quarkus.logging.Log;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;

/** Listens for orders while the application runs. */
@ApplicationScoped
public class Shipping {
    private JMSContext context;

    void start(@Observes StartupEvent event, ConnectionFactory connections) {
        context = connections.createContext(JMSContext.SESSION_TRANSACTED);
        context.setExceptionListener(failure -> Log.error("orders are no longer received", failure));
        context.createConsumer(context.createQueue("orders")).setMessageListener(this::ship);
    }

    /** Consumes the order and sends the shipment in one transaction. After a rollback, the order is redelivered. */
    private void ship(Message order) {
        try {
            context.createProducer().send(context.createQueue("shipments"), "shipped " + order.getBody(String.class));
            context.commit();
        } catch (JMSException | RuntimeException e) {
            Log.warn("order is not shipped yet", e);
            context.rollback();
        }
    }

    void stop(@Observes ShutdownEvent event) {
        if (context != null) {
            context.close();
        }
    }
}
