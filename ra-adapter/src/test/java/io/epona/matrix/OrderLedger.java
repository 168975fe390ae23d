package io.epona.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.DestinationInfo;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sends orders to the sample application, and checks that each gets one row and one answer. Confined to one thread. */
public final class OrderLedger implements AutoCloseable {
    private static final int BACKLOG = 300;

    private final Testbed testbed;
    private final JMSContext sender;
    private final JMSContext receiver;
    private final JMSConsumer consumer;
    private final List<String> orders = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();

    /** Empties the table, and blocks until a first order is complete. */
    public OrderLedger(Testbed testbed) throws Exception {
        this.testbed = testbed;
        testbed.database().execute("DELETE FROM orders");
        sender = testbed.cluster().connect(JMSContext.SESSION_TRANSACTED);
        receiver = sender.createContext(JMSContext.AUTO_ACKNOWLEDGE);
        consumer = receiver.createConsumer(receiver.createQueue("answers"));
        send(1);
        assertBalanced();
    }

    public void send(int count) {
        for (int i = 0; i < count; i++) {
            String order = "order-" + orders.size();
            sender.createProducer().send(sender.createQueue("orders"), order);
            orders.add(order);
        }
        sender.commit();
    }

    /** Sends a backlog, and returns while all sessions of the bean are working on it. */
    public void startLoad() throws Exception {
        int before = orders.size();
        send(BACKLOG);
        // The rows show the progress without delay, whereas this client may lag behind the answers.
        Eventually.await("first rows", () -> rows().size(), count -> count >= before + BACKLOG / 10);
    }

    private List<String> rows() throws SQLException {
        return testbed.database().execute("SELECT id FROM orders");
    }

    /** Blocks until there are as many answers as orders. */
    public void awaitAnswers() throws Exception {
        while (answers.size() < orders.size()) {
            String answer = consumer.receiveBody(String.class, Eventually.TIMEOUT_MS);
            if (answer == null) {
                throw new AssertionError("answers are missing: balance=" + balance(answers) + " inDoubt="
                        + testbed.cluster().inDoubt() + " queues=" + remainingMessages());
            }
            answers.add(answer);
        }
    }

    /** The ids of the database's prepared transactions. */
    public List<String> inDoubtInDatabase() throws SQLException {
        return testbed.database().execute("SELECT transaction FROM pg_prepared_xacts");
    }

    /** Waits until nothing is in doubt or queued, so that no duplicate can follow, and compares the three lists. */
    public void assertBalanced() throws Exception {
        awaitAnswers();
        Eventually.await("no prepared branch at the broker", testbed.cluster()::inDoubt, count -> count == 0);
        Eventually.await("no prepared transaction in the database", this::inDoubtInDatabase, List::isEmpty);
        assertEquals(Map.of(), balance(answers), "answers");
        assertEquals(Map.of(), balance(rows()), "rows");
        Eventually.await("empty queues", this::remainingMessages, List::isEmpty);
    }

    private List<DestinationInfo> remainingMessages() throws JMSException {
        return testbed.cluster().occupiedQueues().stream()
                .filter(queue -> queue.name().matches("(DLQ.)?(orders|answers)"))
                .toList();
    }

    /** Maps each lost order to -1, and each duplicated one to the number of its duplicates. */
    private Map<String, Integer> balance(List<String> results) {
        Map<String, Integer> balance = new TreeMap<>();
        orders.forEach(order -> balance.put(order, -1));
        results.forEach(order -> balance.merge(order, 1, Integer::sum));
        balance.values().removeIf(surplus -> surplus == 0);
        return balance;
    }

    @Override
    public void close() {
        receiver.close();
        sender.close();
    }
}
