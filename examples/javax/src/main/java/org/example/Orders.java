package org.example;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import javax.jms.Connection;
import javax.jms.ConnectionFactory;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.Queue;
import javax.jms.Session;

/** Sends an order and receives it, with the classic API. */
public final class Orders {
    private Orders() {}

    /** Uses the broker of the system property {@code epona.url}, or else an embedded one. */
    public static void main(String[] arguments) throws Exception {
        String url = System.getProperty("epona.url");
        try (EponaBroker embedded =
                url == null ? EponaBroker.builder().inMemory().port(0).start() : null) {
            order(new EponaConnectionFactory(embedded == null ? url : embedded.uri()));
        }
    }

    private static void order(ConnectionFactory factory) throws JMSException {
        try (Connection connection = factory.createConnection()) {
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            Queue orders = session.createQueue("orders");
            session.createProducer(orders).send(session.createTextMessage("two horses"));

            connection.start();
            Message received = session.createConsumer(orders).receive(30_000);
            String version = connection.getMetaData().getJMSVersion();
            System.out.println("received with JMS " + version + ": " + received.getBody(String.class));
        }
    }
}
