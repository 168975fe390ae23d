package io.epona.server.cli;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** An application that knows nothing of traces: it sends by both APIs and has a listener. */
final class TracedSample {
    private static final int TIMEOUT_S = 30;

    private TracedSample() {}

    /** @param arguments the broker's URI */
    public static void main(String[] arguments) throws Exception {
        EponaConnectionFactory factory = new EponaConnectionFactory(arguments[0]);
        CountDownLatch heard = new CountDownLatch(2);
        try (Connection connection = factory.createConnection();
                JMSContext context = factory.createContext()) {
            Session listening = connection.createSession();
            listening.createConsumer(listening.createQueue("orders")).setMessageListener(_ -> heard.countDown());
            connection.start();
            Session sending = connection.createSession();
            MessageProducer producer = sending.createProducer(sending.createQueue("orders"));
            producer.send(sending.createTextMessage("classic"));
            context.createProducer().send(context.createQueue("orders"), "simplified");
            if (!heard.await(TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new AssertionError("messages are missing: " + heard);
            }
        }
    }
}
