package org.example;

import io.epona.broker.EponaBroker;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Sends an order and receives it, over AMQP 1.0. */
public final class Orders {
    private Orders() {}

    /** Uses the broker of the system property {@code amqp.url}, or else an embedded one. */
    public static void main(String[] arguments) throws Exception {
        String url = System.getProperty("amqp.url");
        try (EponaBroker embedded = url == null
                ? EponaBroker.builder().inMemory().port(0).amqpPort(0).start()
                : null) {
            order(new JmsConnectionFactory(embedded == null ? url : "amqp://127.0.0.1:" + embedded.amqpPort()));
        }
    }

    private static void order(ConnectionFactory factory) throws JMSException {
        try (JMSContext context = factory.createContext()) {
            Queue orders = context.createQueue("orders");
            context.createProducer().setProperty("region", "north").send(orders, "two horses");

            Message order = context.createConsumer(orders).receive(30_000);
            System.out.println("received with " + context.getMetaData().getJMSProviderName() + ": "
                    + order.getBody(String.class) + " for " + order.getStringProperty("region"));
        }
    }
}
