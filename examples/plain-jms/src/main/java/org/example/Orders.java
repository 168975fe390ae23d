package org.example;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;

/** Sends an order and receives it, each in a local transaction. */
public final class Orders {
    private Orders() {}

    /** Uses the broker of the system property {@code epona.url}, or else an embedded one. */
    public static void main(String[] arguments) throws Exception {
        String url = System.getProperty("epona.url");
        try (EponaBroker embedded =
                url == null ? EponaBroker.builder().inMemory().port(0).start() : null) {
            System.out.println("received: " + order(embedded == null ? url : embedded.uri(), "two horses"));
        }
    }

    static String order(String url, String item) {
        try (JMSContext context = new EponaConnectionFactory(url).createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, item);
            context.commit();

            String received = context.createConsumer(orders).receiveBody(String.class, 30_000);
            context.commit();
            return received;
        }
    }
}
