package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.Protocol;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliRun;
import io.epona.system.proxy.SlowLink;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an import into a running broker counts as imported is stored, and it names whatever else happens. */
@Tag("slow")
class OnlineImportCountsTest {
    private static final String ID = "JMS_Epona_DuplicateId";
    private static final long TIMEOUT_MS = 30_000;

    @TempDir
    private Path directory;

    private EponaBroker broker;
    private EponaAdmin admin;

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .port(0)
                .start();
        admin = EponaAdmin.connect(broker.uri());
    }

    @AfterEach
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void shouldStoreMessagesThatRepeatADuplicateIdEachTimeTheyAreImported() throws Exception {
        String file = export(20, i -> message("queue://dead", "id-" + i / 2, "" + i));

        assertRun(0, "imported=20 leftOut=0", importInto(broker.uri(), file));
        assertRun(0, "imported=20 leftOut=0", importInto(broker.uri(), file, "--messages-only"));

        assertEquals(40, admin.queue("dead").messages());
    }

    @Test
    void shouldStoreRepeatedIdsOfALargeTransactionAndOfRoutedCopies() throws Exception {
        admin.setQueueProperties("dead", true, Map.of("route.audit", "copy queue://audit"));
        String file = export(6, i -> message("queue://dead", "same", "x".repeat(i < 3 ? 1 : 3_000_000)));

        assertRun(0, "imported=6 leftOut=0", importInto(broker.uri(), file, "--allow-differences"));

        assertEquals(6, admin.queue("dead").messages());
        assertEquals(6, admin.queue("audit").messages());
    }

    @Test
    void shouldStillDropASendThatRepeatsAnImportedIdEvenIfItForwardsThatMessage() throws Exception {
        assertRun(0, "imported=2", importInto(broker.uri(), export(2, i -> message("queue://dead", "same", ""))));

        try (JMSContext context =
                new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            Message imported =
                    context.createConsumer(context.createQueue("dead")).receive(TIMEOUT_MS);
            assertEquals("same", imported.getStringProperty(ID));
            context.createProducer().send(context.createQueue("dead"), imported);
            context.commit();
        }

        assertEquals(1, admin.queue("dead").messages());
    }

    @Test
    void shouldImportNoIdsIntoABrokerThatWouldDropThemUnlessThatIsAllowed() throws Exception {
        String file = export(2, i -> message("queue://dead", "id-" + i, ""));
        try (SlowLink old =
                new SlowLink(URI.create(broker.uri()).getPort(), Protocol.IMPORT_VERSION - 1, SlowLink.UNLIMITED)) {
            String uri = "epona://127.0.0.1:" + old.port();

            assertRun(1, "too old to keep messages that repeat a duplicate id", importInto(uri, file));
            assertRun(1, "imported=0", importInto(uri, file, "--messages-only"));
            assertRun(0, "messagesWithIds=2", importInto(uri, file, "--allow-differences"));
            assertRun(0, "imported=1", importInto(uri, export(1, i -> message("queue://dead", null, ""))));
        }

        assertEquals(3, admin.queue("dead").messages());
    }

    @Test
    void shouldLeaveOutTopicMessagesThatNoDurableSubscriptionReceives() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createSharedDurableConsumer(context.createTopic("news"), "some", ID + " = 'id-0'");
        }
        String file = export(4, i -> message(i < 3 ? "topic://news" : "topic://nobody", "id-" + i, ""));

        CliRun imported = importInto(broker.uri(), file, "--messages-only");

        assertRun(0, "imported=1 leftOut=3", imported);
        assertRun(0, "no matching durable subscription: count=3", imported);
        assertEquals(1, admin.topic("news").messages());
    }

    @Test
    void shouldFailIfALimitDropsMessagesUnlessThatIsAllowed() throws Exception {
        admin.setQueueProperties("short", true, Map.of("maxMessages", "10", "atLimit", "dropOldest"));

        assertRun(0, "imported=10", importInto(broker.uri(), export(10, i -> message("queue://short", null, ""))));
        String one = export(1, i -> message("queue://short", null, ""));
        CliRun beyond = importInto(broker.uri(), one);

        assertRun(1, "destination=queue://short count=1", beyond);
        assertRun(1, "do not import them again", beyond);
        assertRun(0, "destination=queue://short count=1", importInto(broker.uri(), one, "--allow-differences"));
    }

    @Test
    void shouldImportOnceAcrossAFailureARestartAndARepetition() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
        String file = export(600, i -> message("queue://orders", "same", "" + i));
        assertRun(1, "incomplete, repeat the command", importInto(broker.uri(), file, "--once"));
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "0"));
        stop();
        start();

        assertRun(2, "omit --from-line", importInto(broker.uri(), file, "--once", "--from-line", "258"));
        assertRun(0, "imported=344 leftOut=256", importInto(broker.uri(), file, "--once"));
        consumeOrders(600);
        assertRun(0, "imported already: count=600", importInto(broker.uri(), file, "--once", "--messages-only"));

        assertEquals(0, admin.queue("orders").messages());
        String other = export(1, i -> message("queue://orders", null, ""));
        assertRun(0, "imported=1 ", importInto(broker.uri(), other, "--once"));
    }

    @Test
    void shouldShareTheProgressWithImportsIntoTheDirectory() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
        String begunOnline = export(600, i -> message("queue://orders", null, "" + i));
        String begunOffline = export(5, i -> message("queue://orders", null, "" + (600 + i)));
        assertRun(1, "imported=256", importInto(broker.uri(), begunOnline, "--once"));
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "0"));
        stop();

        assertRun(0, "imported=344 leftOut=256", importOffline(begunOnline, "--once"));
        assertRun(0, "imported=5 leftOut=0", importOffline(begunOffline, "--once"));
        assertRun(0, "imported=0 leftOut=600", importOffline(begunOnline, "--once"));
        assertRun(2, "DIR and", importOffline(begunOnline, "--allow-differences"));
        start();
        assertRun(0, "imported=0 leftOut=600", importInto(broker.uri(), begunOnline, "--once"));
        assertRun(0, "imported=0 leftOut=5", importInto(broker.uri(), begunOffline, "--once"));
        consumeOrders(605);
        stop();
        assertRun(0, "imported=0 leftOut=5", importOffline(begunOffline, "--once"));
        start();

        assertEquals(0, admin.queue("orders").messages());
    }

    @Test
    void shouldRejectTheRepetitionOfAnIncompleteImportIntoTheDirectory() throws Exception {
        String file = "{\"epona\":\"messages\",\"version\":1}\n" + message("queue://orders", null, "0") + "invalid\n";
        stop();

        assertRun(1, "imported=1 ", importOffline(file, "--once"));
        assertRun(1, "cannot tell which messages", importOffline(file, "--once"));

        start();
        consumeOrders(1);
    }

    @Test
    void shouldImportAMessageOnceThatOnlyOneSubscriptionHasLost() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createSharedDurableConsumer(context.createTopic("news"), "s0");
            context.createSharedDurableConsumer(context.createTopic("news"), "s1");
        }
        String file = export(
                1,
                i -> "{\"destination\":\"topic://news\",\"subscriptions\":[{\"name\":\"s0\",\"shared\":true}],"
                        + "\"bodyKind\":\"text\",\"body\":\"\"}\n");
        stop();

        assertRun(0, "imported=1 leftOut=0", importOffline(file, "--once"));
        assertRun(0, "imported=0 leftOut=1", importOffline(file, "--once"));
        start();
        assertRun(0, "imported=0 leftOut=1", importInto(broker.uri(), file, "--once", "--allow-differences"));

        assertEquals(1, admin.topic("news").messages());
    }

    private CliRun importOffline(String file, String option) {
        return CliRun.run(file, "journal", "import", directory.resolve("data").toString(), option);
    }

    @Test
    void shouldImportOnceIfTwoImportsRunTogether() throws Exception {
        String file = export(2_000, i -> message("queue://orders", null, "" + i));
        FutureTask<CliRun> other = new FutureTask<>(() -> importInto(broker.uri(), file, "--once"));
        new Thread(other, "other-import").start();

        assertRun(0, "ok=true", importInto(broker.uri(), file, "--once"));
        assertRun(0, "ok=true", other.get(TIMEOUT_MS, TimeUnit.MILLISECONDS));

        consumeOrders(2_000);
    }

    private void consumeOrders(int count) throws Exception {
        assertEquals(count, admin.queue("orders").messages());
        try (JMSContext context =
                new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            for (int i = 0; i < count; i++) {
                assertEquals("" + i, consumer.receiveBody(String.class, TIMEOUT_MS));
            }
            context.commit();
        }
    }

    @Test
    void shouldNameTheFirstUnconfirmedLineAfterAFailure() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
        String file = export(600, i -> message("queue://orders", "same", "" + i));

        CliRun first = importInto(broker.uri(), file);

        assertRun(1, "imported=256 leftOut=0 unknownFields= line=258 ", first);
        Map<String, String> unlimited = new HashMap<>();
        unlimited.put("maxMessages", null);
        admin.setQueueProperties("orders", false, unlimited);
        assertRun(0, "imported=344", importInto(broker.uri(), file, "--from-line", resumeLine(first.err())));
        assertQueued(600);
    }

    @Test
    void shouldNameTheLineToResumeAtAfterASignal() throws Exception {
        int count = 3_000;
        String file = export(count, i -> message("queue://orders", null, "" + i));

        assertRun(0, "ok=true", importInto(broker.uri(), file, "--from-line", interruptImport(file)));
        assertQueued(count);
    }

    @Test
    void shouldNotResumeBetweenTheLinesOfOnePublicationAfterASignal() throws Exception {
        int count = 3_000;
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createSharedDurableConsumer(context.createTopic("news"), "s0");
            context.createSharedDurableConsumer(context.createTopic("news"), "s1");
        }
        String file = export(
                2 * count,
                i -> "{\"destination\":\"topic://news\",\"number\":" + (1 + i / 2) + ",\"subscriptions\":[{\"name\":\"s"
                        + i % 2 + "\",\"shared\":true}],\"bodyKind\":\"text\",\"body\":\"\"}\n");

        String line = interruptImport(file);

        assertRun(0, "ok=true", importInto(broker.uri(), file, "--messages-only", "--from-line", line));
        assertEquals(2 * count, admin.topic("news").messages());
    }

    /** Returns the line to resume at. */
    private String interruptImport(String file) throws Exception {
        try (SlowLink link = new SlowLink(URI.create(broker.uri()).getPort(), Protocol.VERSION, 40_000);
                CliProcess process =
                        CliProcess.start("journal", "import", "--url", "epona://127.0.0.1:" + link.port())) {
            process.write(file);
            process.awaitLog(" messages in ", 1);
            process.terminate();
            return resumeLine(process.err());
        }
    }

    @Test
    void shouldSayWhatAUserWhoMayOnlySendCannotSee() throws Exception {
        String file = export(2, i -> message(i == 0 ? "queue://dead" : "topic://news", "same", ""));
        Path users = directory.resolve("users");
        Path password = Files.writeString(directory.resolve("password"), "pw");
        CliRun.run("pw", "users", "add", "loader", "--roles", "app", "--file", users.toString());
        try (EponaBroker secured = EponaBroker.builder()
                .dataDirectory(directory.resolve("secured"))
                .users(users)
                .rights(Files.writeString(
                        directory.resolve("rights"),
                        "allow app send,create queue://dead\nallow app send,create topic://news"))
                .port(0)
                .start()) {
            CliRun imported = importInto(
                    secured.uri() + "?clientId=loader",
                    file,
                    "--messages-only",
                    "--user",
                    "loader",
                    "--password-file",
                    password.toString());

            assertRun(0, "imported=2 leftOut=0", imported);
            assertRun(0, "counted as sent, since the broker does not show", imported);
        }
        assertFalse(importInto(broker.uri(), file, "--messages-only").toString().contains("counted as sent"));
    }

    private void assertQueued(int count) throws JMSException {
        assertEquals(count, admin.queue("orders").messages());
        try (JMSContext context =
                new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            for (int i = 0; i < count; i++) {
                assertEquals("" + i, consumer.receive(TIMEOUT_MS).getBody(String.class));
            }
        }
    }

    private static String resumeLine(List<String> err) {
        Matcher line = Pattern.compile("continue with --from-line (\\d+)").matcher(err.toString());
        assertTrue(line.find(), err::toString);
        return line.group(1);
    }

    /** @param id null for none */
    private static String message(String destination, String id, String body) {
        return "{\"destination\":\"" + destination + "\","
                + (id == null ? "" : "\"properties\":{\"" + ID + "\":{\"string\":\"" + id + "\"}},")
                + "\"bodyKind\":\"text\",\"body\":\"" + body + "\"}\n";
    }

    private static String export(int count, IntFunction<String> messages) {
        return "{\"epona\":\"messages\",\"version\":2}\n"
                + IntStream.range(0, count).mapToObj(messages).collect(Collectors.joining())
                + "{\"record\":\"end\",\"messages\":" + count + ",\"complete\":true}\n";
    }

    private static CliRun importInto(String uri, String file, String... options) {
        return CliRun.run(
                file,
                Stream.concat(Stream.of("journal", "import", "--url", uri), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void assertRun(int exitCode, String text, CliRun run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue((run.out() + " " + run.err()).contains(text), run::toString);
    }
}
