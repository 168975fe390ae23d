package org.example;

import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;

/** Sends from any thread. All calls share one connection, and each has a session of its own, so no pool is needed. */
@ApplicationScoped
public class Orders {
    private final JMSContext shared;

    Orders(ConnectionFactory connections) {
        shared = connections.createContext();
    }

    /** Returns once the order is on the broker's disk. */
    public void place(String item) {
        try (JMSContext context = shared.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            context.createProducer().send(context.createQueue("orders"), item);
        }
    }

    /** Returns null if no shipment arrives in time. */
    public String nextShipment(long timeoutMs) {
        try (JMSContext context = shared.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            return context.createConsumer(context.createQueue("shipments")).receiveBody(String.class, timeoutMs);
        }
    }

    @PreDestroy
    void close() {
        shared.close();
    }
}
