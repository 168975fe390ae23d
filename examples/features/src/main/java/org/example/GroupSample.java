package org.example;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Books movements of accounts on several threads, those of each account in order. */
public final class GroupSample {
    private static final int ACCOUNTS = 10;
    private static final int MOVEMENTS = 20;
    private static final int CLERKS = 3;

    /** Stands in for a database: the number of booked movements per account. */
    private static final Map<String, Integer> BOOKS = new ConcurrentHashMap<>();

    public static void main(String... arguments) throws InterruptedException {
        ConnectionFactory factory = new EponaConnectionFactory(arguments[0]);
        try (JMSContext context = factory.createContext()) {
            Queue movements = context.createQueue("movements");
            for (int number = 1; number <= MOVEMENTS; number++) {
                for (int account = 1; account <= ACCOUNTS; account++) {
                    context.createProducer()
                            .setProperty("JMSXGroupID", "account-" + account)
                            .send(movements, number);
                }
            }
        }
        Thread[] clerks = new Thread[CLERKS];
        for (int i = 0; i < CLERKS; i++) {
            clerks[i] = new Thread(() -> book(factory));
            clerks[i].start();
        }
        for (Thread clerk : clerks) {
            clerk.join();
        }
        System.out.println(BOOKS.size() + " accounts booked, " + BOOKS.values() + " movements");
    }

    private static void book(ConnectionFactory factory) {
        Map<String, Integer> remembered = new HashMap<>();
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("movements"));
            for (Message message = consumer.receive(1_000); message != null; message = consumer.receive(1_000)) {
                String account = message.getStringProperty("JMSXGroupID");
                if (message.propertyExists("JMS_Epona_FirstInGroup")) {
                    // Another consumer may have worked on the account since.
                    remembered.put(account, BOOKS.getOrDefault(account, 0));
                }
                int booked = remembered.get(account);
                if (message.getBody(Integer.class) != booked + 1) {
                    throw new IllegalStateException("out of order: " + account);
                }
                remembered.put(account, booked + 1);
                BOOKS.put(account, booked + 1);
                context.commit();
            }
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private GroupSample() {}
}
