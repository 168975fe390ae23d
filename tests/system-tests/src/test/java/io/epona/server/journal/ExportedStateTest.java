package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.BranchXid;
import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.XAJMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export has what a broker stores besides the messages, and an import keeps it or says that it cannot. */
@Extended
class ExportedStateTest {
    private static final long TIMEOUT_MS = 30_000;
    private static final long DAY_MS = 86_400_000;
    private static final BranchXid PREPARED = BranchXid.parse("1:01:01");
    private static final BranchXid HEURISTIC = BranchXid.parse("1:02:01");

    @TempDir
    private static Path source;

    private static List<String> exported;

    @TempDir
    private Path target;

    private static EponaBroker start(Path data) throws BrokerStartException {
        return EponaBroker.builder().dataDirectory(data).port(0).start();
    }

    @BeforeAll
    static void fillAndExport() throws Exception {
        try (EponaBroker broker = start(source);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.createQueue("empty");
            admin.setQueueProperties("events", true, Map.of("maxAgeMs", "" + DAY_MS, "retentionMs", "" + DAY_MS));
            admin.setTopicProperties("news", true, Map.of("retentionMs", "" + DAY_MS));
            admin.createSchedule(
                    new Schedule("leap", "0 3 29 2 *", ZoneId.of("UTC"), "queue://empty", "go", Map.of("job", "x")));
            sendMessages(broker.uri(), admin);
            admin.seek("", "rewound", "start");
            prepareBranches(broker.uri());
            assertEquals(0, CliResult.exitCodeOf("tx", "rollback", HEURISTIC.toString(), "--url", broker.uri()));
            admin.setQueueProperties("grouped", false, Map.of("maxMessages", "1", "paused", "senders"));
        }
        exported = export(source);
    }

    private static void sendMessages(String uri, EponaAdmin admin) throws JMSException {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext(JMSContext.SESSION_TRANSACTED)) {
            Topic news = context.createTopic("news");
            context.createSharedDurableConsumer(news, "idle", "never = true").close();
            context.createSharedDurableConsumer(news, "rewound").close();
            context.createSharedDurableConsumer(context.createTopic("#"), "all").close();
            context.createProducer()
                    .send(context.createQueue("events"), "consumed")
                    .send(context.createQueue("locked"), "locked")
                    .send(context.createQueue("events"), "returned")
                    .send(news, "headline");
            Queue grouped = context.createQueue("grouped");
            context.createProducer()
                    .setProperty("JMSXGroupID", "g")
                    .send(grouped, "g1")
                    .send(grouped, "g2");
            context.createProducer()
                    .setDeliveryDelay(DAY_MS)
                    .send(context.createQueue("sooner"), "sooner")
                    .send(context.createQueue("later"), "later");
            context.commit();
            try (JMSConsumer events = context.createConsumer(context.createQueue("events"));
                    JMSConsumer rewound = context.createSharedDurableConsumer(news, "rewound")) {
                assertEquals("consumed", events.receiveBody(String.class, TIMEOUT_MS));
                assertEquals("headline", rewound.receiveBody(String.class, TIMEOUT_MS));
                context.commit();
                assertEquals("returned", events.receiveBody(String.class, TIMEOUT_MS));
            }
        }
        admin.delayed("sooner").reschedule("", Instant.EPOCH.plusSeconds(1), EponaAdmin.NO_LIMIT, _ -> {});
        admin.delayed("later").reschedule("", Instant.parse("2100-01-01T00:00:00Z"), EponaAdmin.NO_LIMIT, _ -> {});
    }

    private static void prepareBranches(String uri) throws XAException {
        try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
            XAResource resource = context.getXAResource();
            for (BranchXid xid : List.of(PREPARED, HEURISTIC)) {
                resource.start(xid, XAResource.TMNOFLAGS);
                if (xid == PREPARED) {
                    try (JMSConsumer consumer = context.createConsumer(context.createQueue("locked"))) {
                        assertNotNull(consumer.receive(TIMEOUT_MS));
                    }
                }
                context.createProducer().send(context.createQueue("paid"), "payment");
                resource.end(xid, XAResource.TMSUCCESS);
                resource.prepare(xid);
            }
        }
    }

    private static List<String> export(Path data) {
        CliResult export = CliResult.run("", "journal", "export", data.toString());
        assertEquals(0, export.exitCode(), export::toString);
        return export.out();
    }

    private static CliResult importLines(List<String> lines, String... options) {
        List<String> arguments = new ArrayList<>(List.of("journal", "import"));
        arguments.addAll(List.of(options));
        return CliResult.run(String.join("\n", lines), arguments.toArray(String[]::new));
    }

    private static void assertSays(int exitCode, String part, CliResult run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.toString().contains(part), run::toString);
    }

    private static Message receive(JMSContext context, String queue) {
        return context.createConsumer(context.createQueue(queue)).receive(TIMEOUT_MS);
    }

    @Test
    void shouldCreateNoJournalIfAnOptionCannotRestoreTheBranches() {
        Path data = target.resolve("data");

        assertSays(1, "nothing was imported: cause=--once cannot", importLines(exported, data.toString(), "--once"));

        assertFalse(Files.exists(data));
    }

    @Test
    void shouldExportTheSameLinesFromTheImportedJournal() {
        assertSays(0, "ok=true imported=10 leftOut=0", importLines(exported, target.toString()));

        assertEquals(String.join("\n", exported), String.join("\n", export(target)));
        assertEquals(0, CliResult.exitCodeOf("journal", "verify", target.toString()));
    }

    @Test
    void shouldKeepTimesCountsHistoryAndDefinitions() throws Exception {
        importLines(exported, target.toString());

        try (EponaBroker broker = start(target);
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            List<Map<String, Object>> events = new ArrayList<>();
            admin.forEachRow("pastMessages", "queue://events 0 0", events::add);
            assertEquals(
                    List.of("gone", "waiting"),
                    events.stream().map(row -> row.get("state")).toList());
            assertTrue(
                    exported.toString()
                            .contains("\"number\":" + events.getFirst().get("cameMs")),
                    events::toString);
            assertEquals(2, receive(context, "events").getIntProperty("JMSXDeliveryCount"));
            assertEquals("sooner", receive(context, "sooner").getBody(String.class));
            List<Map<String, Object>> later = new ArrayList<>();
            admin.forEachRow("delayedMessages", "queue://later", later::add);
            assertTrue(later.getFirst().containsValue(4_102_444_800_000L), later::toString);
            assertEquals(
                    Map.of("maxMessages", "1", "paused", "senders"),
                    admin.queue("grouped").properties());
            assertEquals(
                    List.of("all 1", "idle 0", "rewound 1"),
                    admin.durableSubscriptions().list("").stream()
                            .map(each -> each.name() + " " + each.backlog().messages())
                            .sorted()
                            .toList());
            assertEquals(2, admin.replay(Replay.ofQueue("events", Instant.EPOCH).into("empty"), _ -> {}));
        }
    }

    @Test
    void shouldKeepAMessageGroupWithOneConsumer() throws Exception {
        importLines(exported, target.toString());

        try (EponaBroker broker = start(target);
                JMSContext first = new EponaConnectionFactory(broker.uri() + "?prefetchMessages=0")
                        .createContext(JMSContext.SESSION_TRANSACTED);
                JMSContext second = first.createContext(JMSContext.SESSION_TRANSACTED)) {
            assertEquals("g1", receive(first, "grouped").getBody(String.class));
            assertNull(second.createConsumer(second.createQueue("grouped")).receiveNoWait());
        }
    }

    @Test
    void shouldLetTheTransactionManagerCompleteItsBranches() throws Exception {
        importLines(exported, target.toString());

        try (EponaBroker broker = start(target);
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                XAJMSContext context = new EponaXAConnectionFactory(broker.uri()).createXAContext()) {
            XAResource resource = context.getXAResource();
            assertEquals(1, admin.queue("locked").inFlight());
            assertEquals(0, admin.queue("paid").messages());
            resource.commit(PREPARED, false);
            assertEquals(0, admin.queue("locked").messages());
            assertEquals(1, admin.queue("paid").messages());
            assertEquals(
                    XAException.XA_HEURRB,
                    assertThrows(XAException.class, () -> resource.commit(HEURISTIC, false)).errorCode);
        }
    }

    @Test
    void shouldImportNothingFromATruncatedFile() {
        String whole = String.join("\n", exported);
        Path data = target.resolve("data");

        for (int length = whole.indexOf('\n'); length < whole.length(); length += 97) {
            assertSays(1, "export is truncated", importLines(List.of(whole.substring(0, length)), data.toString()));
        }
        assertSays(1, "export is truncated", importLines(exported.subList(0, exported.size() - 1), data.toString()));
        assertSays(1, "continues after the end record", importLines(List.of(whole, whole), data.toString()));

        assertFalse(Files.exists(data));
    }

    @Test
    void shouldImportNothingIntoAJournalThatConflicts() {
        importLines(exported, target.toString());
        List<String> edited = exported.stream()
                .map(line -> line.replace("never = true", "ever = true").replace("senders", "both"))
                .toList();

        CliResult conflict = importLines(edited, target.toString());

        assertSays(1, "conflict: subscription=idle (selector: never = true -> ever = true)", conflict);
        assertSays(1, "conflict: destination=queue://grouped (paused: senders -> both)", conflict);
        assertSays(1, "conflict: xid=" + PREPARED, conflict);
        assertEquals(exported, export(target));
        assertSays(0, "got a new arrival time", importLines(edited, target.toString(), "--messages-only"));
    }

    @Test
    void shouldReportABranchThatTheSelectionOmits() {
        String data = source.toString();

        assertSays(4, "branch is not exported", CliResult.run("", "journal", "export", data, "--queue", "paid"));
        assertSays(4, "branch is not exported", CliResult.run("", "journal", "export", data, "--messages-only"));
        assertSays(
                0, "\"branch\"", CliResult.run("", "journal", "export", data, "--queue", "paid", "--queue", "locked"));
        assertEquals(
                3,
                CliResult.run("", "journal", "export", data, "--queue", "empty")
                                .out()
                                .size()
                        - 2);
    }

    @Test
    void shouldListWhatARunningBrokerCannotTakeBeforeChangingIt() throws Exception {
        try (EponaBroker broker = start(target);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            CliResult rejected = importLines(exported, "--url", broker.uri());

            for (String part :
                    List.of("branches=1", "outcomes=1", "consumed are lost: messages=1", "reset: messages=1")) {
                assertSays(1, part, rejected);
            }
            assertEquals(List.of(), admin.destinations(""));
            assertSays(0, "imported=7 leftOut=2", importLines(exported, "--url", broker.uri(), "--allow-differences"));
            assertEquals(1, admin.queue("locked").messages());
            assertEquals(2, admin.subscriptions("news").size());
        }
    }

    @Test
    void shouldImportTheSameIntoARunningBrokerThatHasUsers() throws Exception {
        String users = target.resolve("users").toString();
        String password =
                Files.writeString(target.resolve("password"), "correct horse").toString();
        CliResult.run("", "users", "add", "ops", "--roles", "admin", "--file", users, "--password-file", password);
        List<String> plain = exported.stream()
                .filter(line -> !line.matches(".*(\"branch\"|\"outcome\"|\"consumed\"|deliveryCount|headline).*"))
                .toList();

        try (EponaBroker broker = EponaBroker.builder()
                .dataDirectory(target.resolve("data"))
                .port(0)
                .users(Path.of(users))
                .start()) {
            assertEquals(1, importLines(plain, "--url", broker.uri()).exitCode());
            assertSays(
                    0,
                    "imported=5 leftOut=0",
                    importLines(plain, "--url", broker.uri(), "--user", "ops", "--password-file", password));
        }

        assertEquals(withoutTimes(plain), withoutTimes(export(target.resolve("data"))));
        assertTrue(export(target.resolve("data")).toString().contains("\"deliveryTime\":4102444800000,\"delayed\""));
    }

    /** Without what a send changes: the arrival time, and the way in which a due time is stored. */
    private static String withoutTimes(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.matches("\\{\"record\":\"(end|scheduleProgress|producer|consumer)\".*"))
                .map(line -> line.replaceAll("\"(number|dueTime|rescheduled|deliveryTime|delayed)\":\\w+,", ""))
                .collect(Collectors.joining("\n"));
    }
}
