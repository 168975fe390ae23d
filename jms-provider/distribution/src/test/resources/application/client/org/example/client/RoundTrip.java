package org.example.client;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.util.Arrays;
import java.util.Hashtable;
import java.util.Map;
import java.util.Random;
import javax.naming.Context;
import javax.naming.InitialContext;

/** Sends messages of up to 5 MB to the broker at a URL, and prints what comes back. */
public final class RoundTrip {
    public static void main(String... arguments) throws Exception {
        Context names = new InitialContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY, "io.epona.jms.jndi.EponaInitialContextFactory",
                "connectionFactory.broker", arguments[0])));
        try (JMSContext context = ((ConnectionFactory) names.lookup("broker")).createContext()) {
            Queue queue = context.createQueue("orders");
            for (int size : new int[] {10, 100_000, 5_000_000}) {
                byte[] body = new byte[size];
                new Random(size).nextBytes(body);
                context.createProducer().send(queue, body);
                try (var consumer = context.createConsumer(queue)) {
                    boolean isIntact = Arrays.equals(body, consumer.receiveBody(byte[].class, 60_000));
                    System.out.println(size + (isIntact ? " intact" : " damaged"));
                }
            }
        }
    }
}
