package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.jms.admin.Schedule;
import io.epona.jms.check.CheckSettings;
import io.epona.jms.check.CheckedTransaction;
import io.epona.jms.check.CheckedTransactions;
import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A denied destination stays closed on every path, and the paths agree with each other. */
@Extended
class IndirectPermissionsTest {
    private static final String DENIAL = "deny * all queue://payroll topic://hr.pay\n";
    private static final String GRANTS = """
            allow billing,monitor browse      queue://orders queue://missing
            allow desk            administer  queue://orders queue://parked.orders topic://news
            allow desk            receive     topic://#
            allow billing,desk    send        queue://orders
            allow billing         receive     queue://CHECK.billing
            """;

    @TempDir
    private Path directory;

    private HttpBrokerFixture rig;
    private EponaAdmin admin;

    @BeforeEach
    void start() throws Exception {
        for (String role : List.of("admin", "billing", "desk", "monitor")) {
            HttpBrokerFixture.addUser(directory.resolve("users"), role, role);
        }
        rig = new HttpBrokerFixture(directory.resolve("users"))
                .withRights(Files.writeString(directory.resolve("rights"), DENIAL + GRANTS))
                .onDisk(directory.resolve("data"))
                .start();
        admin = as("admin");
        admin.createQueue("orders");
        admin.createQueue("payroll");
    }

    @AfterEach
    void stop() {
        admin.close();
        rig.close();
    }

    private EponaAdmin as(String user) throws JMSException {
        return EponaAdmin.connect(rig.broker().uri(), user, HttpBrokerFixture.PASSWORD);
    }

    private JMSContext context(String user) {
        return new EponaConnectionFactory(rig.broker().uri()).createContext(user, HttpBrokerFixture.PASSWORD);
    }

    private String send(String queue, long delayMs) throws JMSException {
        try (JMSContext context = context("admin")) {
            TextMessage message = context.createTextMessage("secret");
            context.createProducer().setDeliveryDelay(delayMs).send(context.createQueue(queue), message);
            return message.getJMSMessageID();
        }
    }

    private static List<Object> column(EponaAdmin viewer, String report, String about, String name)
            throws JMSException {
        List<Object> values = new ArrayList<>();
        viewer.forEachRow(report, about, row -> values.add(row.get(name)));
        return values;
    }

    @Test
    void shouldBrowseOverHttpWithTheBrowsePermission() throws Exception {
        send("orders", 0);

        assertTrue(
                rig.ask("GET", "/api/messages?queue=orders", "billing").body().contains("secret"));
        assertEquals(
                403, rig.ask("GET", "/api/messages?queue=payroll", "billing").statusCode());
        assertEquals(403, rig.ask("GET", "/api/messages?queue=orders", "desk").statusCode());
        assertEquals(
                404, rig.ask("GET", "/api/messages?queue=missing", "billing").statusCode());
        assertNull(admin.queue("missing"));
    }

    @Test
    void shouldShowAMonitorAllDestinationsButOnlyTheMessagesThatItMayBrowse() throws Exception {
        admin.createTopic("news");
        List<String> ids = new ArrayList<>();
        for (String queue : List.of("orders", "payroll", "unmentioned")) {
            ids.add(send(queue, 3_600_000));
            admin.createSchedule(new Schedule(queue, "0 3 1 1 *", ZoneId.of("UTC"), "queue://" + queue, "secret"));
        }

        try (EponaAdmin monitor = as("monitor")) {
            assertEquals(
                    List.of("orders", "payroll", "unmentioned", "news"),
                    monitor.destinations("").stream().map(DestinationInfo::name).toList());
            assertEquals(List.of(), monitor.subscriptions("news"));
            assertEquals(List.of("secret", "", ""), column(monitor, "schedules", "", "body"));
            assertEquals(List.of(ids.get(0)), column(monitor, "pastMessages", "* 0 0 ", "messageId"));
            assertEquals(List.of(ids.get(0)), column(monitor, "delayedMessages", "queue://orders", "messageId"));
            assertThrows(JMSException.class, () -> monitor.delayed("payroll").forEach(_ -> {}));
            assertEquals(List.of(), column(monitor, "messageTrace", ids.get(1), "event"));
            assertEquals(List.of("stored"), column(monitor, "messageTrace", ids.get(2), "event"));
        }
    }

    @Test
    void shouldRouteOnlyToWhatTheAuthorAdministersButForAnySender() throws Exception {
        try (EponaAdmin desk = as("desk")) {
            for (String target : List.of("queue://payroll", "queue://parked.*", "topic://hr.pay")) {
                assertThrows(
                        JMSSecurityException.class,
                        () -> desk.setQueueProperties("orders", false, Map.of("route.a", "copy " + target)));
            }
            desk.setQueueProperties("orders", false, Map.of("route.a", "divert queue://parked.orders"));
        }
        try (JMSContext context = context("billing");
                JMSContext transaction = context.createContext(JMSContext.SESSION_TRANSACTED)) {
            transaction.createProducer().send(context.createQueue("orders"), "m");
            context.createProducer().send(context.createQueue("orders"), "m");
            Files.writeString(directory.resolve("rights"), GRANTS);
            admin.reload();
            transaction.commit();
        }

        assertEquals(2, admin.queue("parked.orders").messages());
    }

    @Test
    void shouldKeepAnAdministratorOfOneQueueOutOfOthers() throws Exception {
        admin.setTopicProperties("hr.pay", true, Map.of("retentionMs", "3600000"));
        try (JMSContext context = context("admin")) {
            context.createSharedDurableConsumer(context.createTopic("hr.pay"), "salaries")
                    .close();
        }
        admin.createTopic("news");
        Instant past = Instant.ofEpochMilli(1);
        try (EponaAdmin desk = as("desk");
                JMSContext context = context("desk")) {
            for (String key : List.of("deadLetterQueue", "expiryQueue")) {
                assertThrows(
                        JMSSecurityException.class,
                        () -> desk.setQueueProperties("orders", false, Map.of(key, "payroll")));
                assertThrows(
                        JMSSecurityException.class,
                        () -> desk.setTopicProperties("news", false, Map.of(key, "parked.*")));
                assertNull(admin.queue("orders").properties().get(key));
                desk.setQueueProperties("orders", false, Map.of(key, "parked.*"));
            }
            assertThrows(JMSSecurityException.class, () -> desk.move("orders", "payroll", "", 1, _ -> {}));
            assertThrows(JMSSecurityException.class, () -> desk.move("payroll", "orders", "", 1, _ -> {}));
            assertThrows(
                    JMSSecurityException.class,
                    () -> desk.beginReplay(new Replay(true, "payroll", past, null, "", "orders")));
            assertThrows(
                    JMSSecurityException.class,
                    () -> desk.beginReplay(new Replay(true, "orders", past, null, "", "payroll")));
            assertThrows(JMSSecurityException.class, () -> desk.seek("", "salaries", "start"));
            assertThrows(JMSSecurityRuntimeException.class, () -> context.createConsumer(context.createTopic("*.pay")));
        }
    }

    @Test
    void shouldPrepareACheckedTransactionOnlyForUsersOfItsGroupsQueue() throws Exception {
        CheckedTransactions.Sending order =
                session -> session.createProducer(session.createQueue("orders")).send(session.createMessage());
        try (CheckedTransactions member = checked("billing");
                CheckedTransactions stranger = checked("desk")) {
            JMSException e = assertThrows(JMSException.class, () -> stranger.prepare("1", order));
            CheckedTransactions.Sending forbidden = session ->
                    session.createProducer(null).send(session.createQueue("payroll"), session.createMessage());
            assertThrows(JMSException.class, () -> member.prepare("3", forbidden));
            CheckedTransaction prepared = member.prepare("2", order);
            prepared.commit();

            assertTrue(e.getMessage().contains("right=receive destination=queue://CHECK.billing"), e.getMessage());
            assertEquals(1, admin.queue("orders").messages());
            assertEquals(List.of(), openBranches());
        }
    }

    private List<String> openBranches() throws IOException {
        Path password = Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD);
        CliResult list = CliResult.run(
                "", "tx", "list", "--url", rig.broker().uri(), "--user", "admin", "--password-file", "" + password);
        assertEquals(0, list.exitCode(), list.err()::toString);
        return list.out();
    }

    private CheckedTransactions checked(String user) throws JMSException {
        return CheckedTransactions.open(
                CheckSettings.of(rig.broker().uri(), "billing").as(user, HttpBrokerFixture.PASSWORD), null);
    }

    @Test
    void shouldAuditEveryChangeOfUsersAndRules() throws Exception {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger audit = (Logger) LoggerFactory.getLogger(SecurityAuditLog.LOGGER_NAME);
        Level level = audit.getLevel();
        audit.setLevel(Level.INFO);
        audit.addAppender(appender);
        try {
            HttpBrokerFixture.addUser(directory.resolve("users"), "eve", "desk");
            rig.broker().reload();
            awaitLine(lines, "name=eve roles=desk");
            awaitLine(lines, "reloaded: user=nobody from=process");

            Files.writeString(directory.resolve("rights"), GRANTS + "deny * all queue://payroll\n");
            assertTrue(awaitLine(lines, "rule removed:").contains("from=file line=1 rule=\"deny * all"));
            awaitLine(lines, "rule added: user=nobody from=file line=6 rule=\"deny * all");
            awaitLine(lines, "reloaded: user=nobody from=file");
        } finally {
            audit.detachAppender(appender);
            audit.setLevel(level);
        }
    }

    private static String awaitLine(BlockingQueue<String> lines, String text) throws InterruptedException {
        while (true) {
            String line = lines.poll(20, TimeUnit.SECONDS);
            assertFalse(line == null, "not in the audit log: " + text);
            if (line.contains(text)) {
                return line;
            }
        }
    }
}
