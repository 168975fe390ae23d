package org.example;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.Map;

/** Finds a consumed order and traces what happened to it. */
public final class SearchSample {
    public static void main(String... arguments) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(arguments[0]);
                Connection connection = new EponaConnectionFactory(arguments[0]).createConnection()) {
            admin.setQueueProperties(
                    "orders", true, Map.of("retentionMs", "86400000", "indexedProperties", "customer"));
            String id = sendAndConsume(connection);

            // A search names a destination, a time range in milliseconds (0: any time), and a selector.
            String search = "queue://orders 0 0 customer = 4711";
            admin.forEachRow("pastMessages", search, row -> System.out.println("found: " + row.get("state")));
            admin.forEachRow("messageTrace", id, row -> System.out.println("trace: " + row.get("event")));
            System.out.println("stored: " + EponaJms.isStored(connection, id));
        }
    }

    private static String sendAndConsume(Connection connection) throws JMSException {
        try (Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE)) {
            Queue orders = session.createQueue("orders");
            Message order = session.createTextMessage("two horses");
            order.setIntProperty("customer", 4711);
            session.createProducer(orders).send(order);
            connection.start();
            session.createConsumer(orders).receive(10_000).acknowledge();
            return order.getJMSMessageID();
        }
    }

    private SearchSample() {}
}
