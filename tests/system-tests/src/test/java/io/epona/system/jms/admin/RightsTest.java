package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaJms;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.system.jms.JmsTest;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Permission rules, as clients experience them. */
class RightsTest extends JmsTest {
    private static final String RULES = """
            # the shop sends orders, billing takes them
            allow  shop     send,create          queue://orders.#
            allow  billing  receive,browse       queue://orders.#
            deny   *        all                  queue://payroll.#  topic://payroll.#
            allow  *        send, receive        topic://#
            allow  billing  create               topic://news
            allow  desk     administer,create    queue://desk.#
            """;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        Path users = directory.resolve("users.txt");
        Path rights = directory.resolve("rights.txt");
        try {
            if (!Files.exists(users)) {
                ScramVerifier verifier = ScramVerifier.of("secret".toCharArray(), ScramVerifier.MIN_ITERATIONS);
                for (String name : List.of("shop", "billing", "desk", User.ADMIN)) {
                    UsersFile.add(users, new User(name, verifier, Set.of(name)));
                }
                Files.writeString(rights, RULES);
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return super.store(builder).users(users).rights(rights).anonymous(true);
    }

    private JMSContext as(String user) {
        return new EponaConnectionFactory(uri()).createContext(user, "secret");
    }

    private static void assertRefused(String expected, Executable attempt) {
        JMSSecurityRuntimeException e = assertThrows(JMSSecurityRuntimeException.class, attempt);
        assertEquals("EPONA-6003", e.getErrorCode());
        assertTrue(e.getMessage().contains(expected), e.getMessage());
    }

    @Test
    void shouldLetEachRoleDoWhatItsRulesAllow() {
        try (JMSContext shop = as("shop");
                JMSContext billing = as("billing")) {
            Queue orders = shop.createQueue("orders.new");
            shop.createProducer().send(orders, "horse");

            assertRefused(
                    "user=shop right=receive destination=queue://orders.new rule=none",
                    () -> shop.createConsumer(orders).close());
            assertRefused("right=browse", () -> shop.createBrowser(orders).getEnumeration());
            assertRefused(
                    "user=billing right=send", () -> billing.createProducer().send(orders, "saddle"));
            try (JMSConsumer consumer = billing.createConsumer(orders)) {
                assertEquals("horse", consumer.receiveBody(String.class, TIMEOUT_MS));
                assertNull(consumer.receiveBodyNoWait(String.class));
            }
        }
    }

    @Test
    void shouldNameTheRuleThatDenies() throws Exception {
        try (Connection connection = new EponaConnectionFactory(uri()).createConnection("billing", "secret")) {
            Session session = connection.createSession();
            Queue payroll = session.createQueue("payroll.may");
            MessageProducer producer = session.createProducer(payroll);

            JMSException e =
                    assertThrows(JMSSecurityException.class, () -> producer.send(session.createTextMessage("salary")));

            String rule = "line=4 rule=\"deny * all queue://payroll.# topic://payroll.#\"";
            assertTrue(e.getMessage().contains(rule), e.getMessage());
        }
    }

    @Test
    void shouldShowTheHistoryOfAdministeredDestinations() throws Exception {
        String id;
        try (JMSContext admin = as(User.ADMIN)) {
            admin.createProducer().send(admin.createQueue("desk.in"), "letter");
            TextMessage message = admin.createTextMessage("bill");
            admin.createProducer().send(admin.createQueue("orders.new"), message);
            id = message.getJMSMessageID();
        }
        try (EponaAdmin desk = EponaAdmin.connect(uri(), "desk", "secret");
                Connection connection = new EponaConnectionFactory(uri()).createConnection("desk", "secret")) {
            List<Object> found = new ArrayList<>();
            desk.forEachRow("pastMessages", "* 0 0 ", row -> found.add(row.get("destination")));
            assertEquals(List.of("queue://desk.in"), found);
            assertThrows(JMSSecurityException.class, () -> desk.forEachRow("messageTrace", id, found::add));
            assertThrows(
                    JMSSecurityException.class,
                    () -> desk.createSchedule(
                            new Schedule("bills", "0 3 * * *", ZoneId.of("UTC"), "queue://orders.new", "")));
            assertThrows(
                    JMSSecurityException.class,
                    () -> desk.delayed("orders.new").cancel("", EponaAdmin.NO_LIMIT, _ -> {}));
            assertTrue(EponaJms.isStored(connection, id), "who has the id may ask");
        }
    }

    @Test
    void shouldRequireAPermissionToAutoCreate() {
        try (JMSContext shop = as("shop");
                JMSContext billing = as("billing")) {
            Queue queue = billing.createQueue("orders.none");
            assertRefused("right=create destination=queue://orders.none", () -> billing.createConsumer(queue));
            assertRefused(
                    "right=create destination=queue://orders.none",
                    () -> billing.createBrowser(queue).getEnumeration());
            assertRefused("right=create destination=topic://news", () -> shop.createConsumer(shop.createTopic("news")));

            shop.createProducer().send(queue, "horse");
            billing.createConsumer(queue).close();
            billing.createConsumer(billing.createTopic("news")).close();
            shop.createConsumer(shop.createTopic("news")).close();
        }
    }

    @Test
    void shouldRejectNonPersistentMessagesToo() {
        try (JMSContext billing = as("billing");
                JMSContext shop = as("shop")) {
            JMSProducer producer = billing.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            for (int i = 0; i < 3; i++) {
                assertRefused(
                        "user=billing right=send destination=queue://orders",
                        () -> producer.send(billing.createQueue("orders"), "saddle"));
            }
            Queue orders = shop.createQueue("orders");
            for (int i = 0; i < 3; i++) {
                shop.createProducer()
                        .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                        .send(orders, "horse " + i);
            }
            try (JMSConsumer consumer = billing.createConsumer(orders)) {
                for (int i = 0; i < 3; i++) {
                    assertEquals("horse " + i, consumer.receiveBody(String.class, TIMEOUT_MS));
                }
            }
        }
    }

    @Test
    void shouldRollBackATransactionWithAnUnauthorizedSend() {
        try (JMSContext shop = as("shop");
                JMSContext billing = as("billing");
                JMSContext transacted = billing.createContext(JMSContext.SESSION_TRANSACTED)) {
            shop.createProducer().send(shop.createQueue("orders"), "horse");
            transacted.createProducer().send(transacted.createQueue("orders"), "saddle");

            Exception e = assertThrows(TransactionRolledBackRuntimeException.class, transacted::commit);
            String why = "user=billing right=send destination=queue://orders rule=none";
            assertTrue(e.getMessage().contains(why), e.getMessage());
        }
    }

    @Test
    void shouldAuthorizeATopicPatternForEveryPossibleMatch() {
        try (JMSContext shop = as("shop")) {
            shop.createConsumer(shop.createTopic("news.#")).close();
            assertRefused("line=4", () -> shop.createConsumer(shop.createTopic("#")));
            assertRefused("line=4", () -> shop.createConsumer(shop.createTopic("*.may")));
        }
    }

    @Test
    void shouldRequireTheTopicReceivePermissionForSubscriptions() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri(), "admin", "secret")) {
            admin.createTopic("payroll.may");
        }
        try (JMSContext owner = as("admin")) {
            owner.setClientID("office");
            owner.createDurableConsumer(owner.createTopic("payroll.may"), "pay").close();
        }
        try (JMSContext other = as("billing")) {
            other.setClientID("office");
            Topic payroll = other.createTopic("payroll.may");
            assertRefused("line=4", () -> other.createDurableConsumer(payroll, "pay"));
            assertRefused("line=4", () -> other.createSharedConsumer(payroll, "pay"));
            // Another topic under the same name would delete the subscription.
            Topic news = other.createTopic("news");
            assertRefused("destination=topic://payroll.may", () -> other.createDurableConsumer(news, "pay"));
            assertRefused("destination=topic://payroll.may", () -> other.unsubscribe("pay"));
        }
    }

    @Test
    void shouldRequireNoPermissionForTemporaryDestinations() {
        try (JMSContext asking = as("shop");
                JMSContext responding = as("billing")) {
            TemporaryQueue replies = asking.createTemporaryQueue();
            responding.createProducer().send(replies, "yes");
            assertEquals("yes", asking.createConsumer(replies).receiveBody(String.class, TIMEOUT_MS));
        }
    }

    @Test
    void shouldApplyTheRulesForEverybodyToAnonymousClients() {
        try (JMSContext nobody = new EponaConnectionFactory(uri()).createContext();
                JMSContext billing = as("billing")) {
            billing.createConsumer(billing.createTopic("news")).close();
            nobody.createProducer().send(nobody.createTopic("news"), "rain");
            assertRefused(
                    "user=nobody right=send destination=queue://orders",
                    () -> nobody.createProducer().send(nobody.createQueue("orders"), "horse"));
        }
    }

    @Test
    void shouldLetTheAdminRoleDoEverything() throws Exception {
        try (JMSContext context = as("admin");
                EponaAdmin admin = EponaAdmin.connect(uri(), "admin", "secret")) {
            context.createProducer().send(context.createQueue("payroll.may"), "salary");
            assertNotNull(admin.queue("payroll.may"));
            assertEquals(1, admin.deleteQueue("payroll.may", true));
        }
    }

    @Test
    void shouldAdministerByDestination() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri(), "admin", "secret");
                EponaAdmin desk = EponaAdmin.connect(uri(), "desk", "secret");
                EponaAdmin shop = EponaAdmin.connect(uri(), "shop", "secret")) {
            admin.createQueue("orders");
            shop.createQueue("orders.new");
            desk.createQueue("desk.a");
            desk.createQueue("desk.b");

            assertEquals(
                    List.of("desk.a", "desk.b"),
                    desk.destinations("").stream().map(DestinationInfo::name).toList());
            assertEquals(List.of(), shop.destinations(""));
            assertEquals(4, admin.destinations("").size());
            desk.move("desk.a", "desk.b", "", 1, _ -> {});
            desk.deleteQueue("desk.a", true);
            List<Executable> attempts = List.of(
                    () -> desk.createQueue("orders.x"),
                    () -> desk.deleteQueue("orders", false),
                    () -> desk.purge("orders", "", 1, _ -> {}),
                    () -> desk.move("desk.b", "orders", "", 1, _ -> {}),
                    () -> desk.move("orders", "desk.b", "", 1, _ -> {}),
                    () -> shop.deleteQueue("orders.new", false));
            for (Executable attempt : attempts) {
                JMSException e = assertThrows(JMSSecurityException.class, attempt);
                assertTrue(e.getMessage().contains("destination=queue://orders"), e.getMessage());
            }
        }
    }

    @Test
    void shouldNotStartWithInvalidRules() throws Exception {
        List<String> wrong = List.of(
                "allow shop send",
                "permit shop send queue://q",
                "allow shop write queue://q",
                "allow shop send orders",
                "allow shop send queue://orders*",
                "allow sh;op send queue://q",
                "allow shop send broker",
                "deny admin send queue://q");
        for (String line : wrong) {
            Path bad = Files.writeString(directory.resolve("bad.txt"), "# comment\n\n" + line);

            BrokerStartException e =
                    assertThrows(BrokerStartException.class, () -> start(directory.resolve("users.txt"), bad));

            assertEquals(BrokerStartException.Reason.INVALID_SETTING, e.reason());
            assertTrue(e.getMessage().contains("file=" + bad + " line=3 "), e.getMessage());
        }
        assertThrows(
                BrokerStartException.class,
                () -> start(directory.resolve("users.txt"), directory.resolve("missing.txt")));
        assertThrows(BrokerStartException.class, () -> start(null, directory.resolve("rights.txt")));
    }

    private static void start(Path users, Path rights) throws BrokerStartException {
        try (EponaBroker broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .users(users)
                .rights(rights)
                .start()) {
            assertNotNull(broker);
        }
    }
}
