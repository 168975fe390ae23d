package io.epona.server.journal;

import static io.epona.server.journal.Imports.ID;
import static io.epona.server.journal.Imports.assertResult;
import static io.epona.server.journal.Imports.export;
import static io.epona.server.journal.Imports.importInto;
import static io.epona.server.journal.Imports.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.system.proxy.SlowLink;
import io.epona.testing.Full;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an import into a running broker counts as imported is stored, and it names whatever else happens. */
@Full
class OnlineImportCountsTest {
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

        assertResult(0, "imported=20 leftOut=0", importInto(broker.uri(), file));
        assertResult(0, "imported=20 leftOut=0", importInto(broker.uri(), file, "--messages-only"));

        assertEquals(40, admin.queue("dead").messages());
    }

    @Test
    void shouldStoreRepeatedIdsOfALargeTransactionAndOfRoutedCopies() throws Exception {
        admin.setQueueProperties("dead", true, Map.of("route.audit", "copy queue://audit"));
        String file = export(6, i -> message("queue://dead", "same", "x".repeat(i < 3 ? 1 : 3_000_000)));

        assertResult(0, "imported=6 leftOut=0", importInto(broker.uri(), file, "--allow-differences"));

        assertEquals(6, admin.queue("dead").messages());
        assertEquals(6, admin.queue("audit").messages());
    }

    @Test
    void shouldStillDropASendThatRepeatsAnImportedIdEvenIfItForwardsThatMessage() throws Exception {
        assertResult(0, "imported=2", importInto(broker.uri(), export(2, _ -> message("queue://dead", "same", ""))));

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
    void shouldLeaveOutTopicMessagesThatNoDurableSubscriptionReceives() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createSharedDurableConsumer(context.createTopic("news"), "some", ID + " = 'id-0'");
        }
        String file = export(4, i -> message(i < 3 ? "topic://news" : "topic://nobody", "id-" + i, ""));

        CliResult imported = importInto(broker.uri(), file, "--messages-only");

        assertResult(0, "imported=1 leftOut=3", imported);
        assertResult(0, "no matching durable subscription: count=3", imported);
        assertEquals(1, admin.topic("news").messages());
    }

    @Test
    void shouldFailIfALimitDropsMessagesUnlessThatIsAllowed() throws Exception {
        admin.setQueueProperties("short", true, Map.of("maxMessages", "10", "atLimit", "dropOldest"));

        assertResult(0, "imported=10", importInto(broker.uri(), export(10, _ -> message("queue://short", null, ""))));
        String one = export(1, _ -> message("queue://short", null, ""));
        CliResult beyond = importInto(broker.uri(), one);

        assertResult(1, "destination=queue://short count=1", beyond);
        assertResult(1, "do not import them again", beyond);
        assertResult(0, "destination=queue://short count=1", importInto(broker.uri(), one, "--allow-differences"));
    }

    @Test
    void shouldNameTheFirstUnconfirmedLineAfterAFailure() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
        String file = export(600, i -> message("queue://orders", "same", "" + i));

        CliResult first = importInto(broker.uri(), file);

        assertResult(1, "imported=256 leftOut=0 unknownFields= line=258 ", first);
        Map<String, String> unlimited = new HashMap<>();
        unlimited.put("maxMessages", null);
        admin.setQueueProperties("orders", false, unlimited);
        assertResult(0, "imported=344", importInto(broker.uri(), file, "--from-line", resumeLine(first.err())));
        assertQueued(600);
    }

    @Test
    void shouldNameTheLineToResumeAtAfterASignal() throws Exception {
        int count = 3_000;
        String file = export(count, i -> message("queue://orders", null, "" + i));

        assertResult(0, "ok=true", importInto(broker.uri(), file, "--from-line", interruptImport(file)));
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

        assertResult(0, "ok=true", importInto(broker.uri(), file, "--messages-only", "--from-line", line));
        assertEquals(2 * count, admin.topic("news").messages());
    }

    /** Returns the line to resume at. */
    private String interruptImport(String file) throws Exception {
        try (SlowLink link = new SlowLink(URI.create(broker.uri()).getPort(), 40_000);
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
        CliResult.run("pw", "users", "add", "loader", "--roles", "app", "--file", users.toString());
        try (EponaBroker secured = EponaBroker.builder()
                .dataDirectory(directory.resolve("secured"))
                .users(users)
                .rights(Files.writeString(
                        directory.resolve("rights"),
                        "allow app send,create queue://dead\nallow app send,create topic://news"))
                .port(0)
                .start()) {
            CliResult imported = importInto(
                    secured.uri() + "?clientId=loader",
                    file,
                    "--messages-only",
                    "--user",
                    "loader",
                    "--password-file",
                    password.toString());

            assertResult(0, "imported=2 leftOut=0", imported);
            assertResult(0, "counted as sent, since the broker does not show", imported);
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
}
