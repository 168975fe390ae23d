package io.epona.system.permission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaQueue;
import io.epona.server.http.HttpBrokerFixture;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.Queue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rule for everything, or the lack of a permissions file, gives nobody the messages of others. */
class SafeDefaultsTest {
    private static final long TIMEOUT_MS = 30_000;
    private static final String ORIGIN = "JMS_Epona_OriginalDestination";
    private static final Queue PAYROLL = new EponaQueue("payroll");
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final String RULES = """
            allow hr all queue://payroll
            deny  *  all queue://payroll
            allow *  all queue://#
            """;

    @TempDir
    private Path directory;

    private HttpBrokerFixture rig;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** @param rules null for no permissions file */
    private void start(String rules) throws Exception {
        Path users = directory.resolve("users.txt");
        for (String role : List.of("admin", "hr", "shop", "monitor")) {
            HttpBrokerFixture.addUser(users, role, role);
        }
        HttpBrokerFixture.addUser(users, "both", "monitor", "shop");
        rig = new HttpBrokerFixture(users);
        opened.push(rig);
        if (rules != null) {
            rig.withRights(Files.writeString(directory.resolve("rights.txt"), rules));
        }
        rig.start();
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private JMSContext as(String user, int mode) {
        JMSContext context =
                new EponaConnectionFactory(rig.broker().uri()).createContext(user, HttpBrokerFixture.PASSWORD, mode);
        opened.push(context);
        return context;
    }

    private JMSContext as(String user) {
        return as(user, JMSContext.AUTO_ACKNOWLEDGE);
    }

    private EponaAdmin admin(String user) throws JMSException {
        EponaAdmin admin = EponaAdmin.connect(rig.broker().uri(), user, HttpBrokerFixture.PASSWORD);
        opened.push(admin);
        return admin;
    }

    private void assertUnreadable(String user, String queue) throws Exception {
        JMSContext context = as(user);
        assertThrows(JMSSecurityRuntimeException.class, () -> context.createConsumer(new EponaQueue(queue)));
        assertEquals(403, rig.ask("GET", "/api/messages?queue=" + queue, user).statusCode());
    }

    private void deadLetterASalary(String deadLetterQueue) throws JMSException {
        admin("admin")
                .setQueueProperties("payroll", true, Map.of("maxDeliveries", "1", "deadLetterQueue", deadLetterQueue));
        JMSContext hr = as("hr", JMSContext.SESSION_TRANSACTED);
        hr.createProducer().send(PAYROLL, "salary");
        hr.commit();
        assertNotNull(hr.createConsumer(PAYROLL).receive(TIMEOUT_MS));
        hr.rollback();
    }

    @Test
    void shouldOpenDeadLettersOnlyToTheReadersOfTheirQueue() throws Exception {
        start(RULES);
        deadLetterASalary("DLQ.*");
        EponaAdmin shop = admin("shop");
        shop.createQueue("orders");

        assertUnreadable("shop", "DLQ.payroll");
        assertThrows(
                JMSSecurityException.class, () -> shop.move("DLQ.payroll", "orders", "", EponaAdmin.NO_LIMIT, _ -> {}));
        assertThrows(
                JMSSecurityException.class,
                () -> shop.setQueueProperties("DLQ.payroll", false, Map.of("deadLetterQueue", "orders")));
        assertEquals(
                "salary", as("hr").createConsumer(new EponaQueue("DLQ.payroll")).receiveBody(String.class, TIMEOUT_MS));
    }

    @Test
    void shouldCloseAConsumerWhoseQueueBecomesTheDeadLetterQueueOfAnother() throws Exception {
        start(RULES);
        JMSConsumer early = as("shop").createConsumer(new EponaQueue("dead"));

        deadLetterASalary("queue://dead");

        assertThrows(JMSSecurityRuntimeException.class, () -> early.receive(TIMEOUT_MS));
        assertEquals("dead", admin("admin").queue("payroll").properties().get("deadLetterQueue"));
        assertUnreadable("shop", "dead");
        assertEquals(
                200, rig.ask("GET", "/api/messages?queue=queue://dead", "hr").statusCode());
        assertEquals("salary", as("hr").createConsumer(new EponaQueue("dead")).receiveBody(String.class, TIMEOUT_MS));
    }

    @Test
    void shouldCloseTheDeadLettersOfATopicThatNoRuleMentions() throws Exception {
        start(RULES);

        admin("admin").createTopic("board");

        assertUnreadable("shop", "DLQ.board");
    }

    @Test
    void shouldRejectATopicAsADeadLetterQueue() throws Exception {
        start(RULES);

        Exception e = assertThrows(Exception.class, () -> deadLetterASalary("topic://dead"));

        assertTrue(e.getMessage().contains("value must name a queue: key=deadLetterQueue"), e.getMessage());
    }

    @Test
    void shouldKeepAnOriginOnlyIfItsSenderMaySendThere() throws Exception {
        start(RULES);
        as("shop")
                .createProducer()
                .setProperty(ORIGIN, "queue://payroll")
                .send(ORDERS, "forged")
                .setProperty(ORIGIN, "queue://bills")
                .send(ORDERS, "forwarded");

        JMSConsumer consumer = as("hr").createConsumer(ORDERS);
        assertNull(consumer.receive(TIMEOUT_MS).getStringProperty(ORIGIN));
        assertEquals("queue://bills", consumer.receive(TIMEOUT_MS).getStringProperty(ORIGIN));
    }

    @Test
    void shouldKeepDeadRepliesFromOtherUsersWithoutAPermissionsFile() throws Exception {
        start(null);

        assertUnreadable("shop", "DLQ.temporary");
        assertNull(as("admin").createConsumer(new EponaQueue("DLQ.temporary")).receiveNoWait());
    }

    @Test
    void shouldLetAMereMonitorUseNoDestinationWithoutAPermissionsFile() throws Exception {
        start(null);
        as("both").createProducer().send(PAYROLL, "salary");
        JMSContext monitor = as("monitor");

        assertUnreadable("monitor", "payroll");
        assertThrows(JMSSecurityRuntimeException.class, () -> monitor.createConsumer(monitor.createTopic("news")));
        for (int mode : List.of(DeliveryMode.NON_PERSISTENT, DeliveryMode.PERSISTENT)) {
            assertThrows(
                    JMSSecurityRuntimeException.class,
                    () -> monitor.createProducer().setDeliveryMode(mode).send(PAYROLL, "text"));
        }
        String listing = rig.ask("GET", "/api/destinations", "monitor").body();
        assertTrue(listing.contains("payroll"), listing);
        assertFalse(listing.contains("news"), listing);
        assertEquals("salary", as("both").createConsumer(PAYROLL).receiveBody(String.class, TIMEOUT_MS));
    }
}
