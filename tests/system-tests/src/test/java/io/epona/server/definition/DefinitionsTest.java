package io.epona.server.definition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Paused;
import io.epona.server.cli.CliResult;
import io.epona.server.shell.BrokerLogin;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code epona definitions export} and {@code apply}. */
@Extended
class DefinitionsTest {
    private static final String FILE = """
            {
              "epona": "definitions",
              "version": 1,
              "destinations": [
                {"destination":"queue://Zürich"},
                {"destination":"queue://orders","properties":{"maxDeliveries":"3","redeliveryBackoff":"1.50"}},
                {"destination":"topic://prices.*"},
                {"destination":"topic://prices.eur","properties":{"retentionMs":"60000"}}
              ],
              "subscriptions": [
                {"topic":"topic://prices.*","clientId":"","name":"all","shared":true},
                {"topic":"topic://prices.eur","clientId":"app","name":"high","selector":"price > 10","noLocal":true}
              ],
              "schedules": [
                {"name":"leap","cron":"0 3 29 2 *","zone":"Europe/Berlin","destination":"queue://orders","body":"go","properties":{"job":"x"}}
              ]
            }
            """;

    @TempDir
    private Path directory;

    private EponaBroker broker;

    @BeforeEach
    void startBroker() throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .port(0)
                .start();
    }

    @AfterEach
    void stopBroker() {
        broker.close();
    }

    private CliResult apply(String text, String... options) {
        List<String> arguments = new ArrayList<>(List.of("definitions", "apply", "--url", broker.uri()));
        arguments.addAll(List.of(options));
        return CliResult.run(text, arguments.toArray(String[]::new));
    }

    private String export() {
        CliResult export = CliResult.run("", "definitions", "export", "--url", broker.uri());
        assertEquals(0, export.exitCode(), export::toString);
        return String.join("\n", export.out()) + "\n";
    }

    private static void assertSays(int exitCode, String part, CliResult run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.toString().contains(part), run::toString);
    }

    @Test
    void shouldExportWhatWasAppliedAndChangeNothingTheSecondTime() {
        assertSays(0, "applied: create=7 update=0 unchanged=0", apply(FILE));

        assertEquals(FILE, export());
        CliResult again = apply(FILE);
        assertSays(0, "applied: create=0 update=0 unchanged=7", again);
        assertEquals(List.of(), again.out());
    }

    @Test
    void shouldIgnoreCommentsOutsideStrings() {
        String file = FILE.replace("\"go\"", "\"go # now\"");

        assertSays(0, "applied: create=7", apply("// staging\n" + file.replace("\n", " # a \"remark\"\r\n")));

        assertEquals(file, export());
    }

    @Test
    void shouldCompareValuesWhateverTheirSpelling() {
        String file = """
                {"destinations": [{"destination": "queue://u", "properties":
                  {"retentionMs": "1d", "maxBytes": "10MB", "redeliveryBackoff": "1.50", "indexedProperties": "a,b"}}]}
                """;
        assertSays(0, "create=1", apply(file));

        assertSays(0, "update=0 unchanged=1", apply(file));
        assertSays(
                0,
                "update=0 unchanged=1",
                apply(file.replace("1d", "24h").replace("1.50", "1.5").replace("a,b", "a, b")));
        assertSays(0, "(retentionMs: 86400000 -> 172800000)", apply(file.replace("1d", "2d")));
    }

    @Test
    void shouldChangeNothingInADryRun() {
        String before = export();

        assertSays(0, "create subscription=high clientId=app", apply(FILE, "--dry-run"));
        assertSays(0, "{\"action\":\"create\",\"kind\":\"schedule\",", apply(FILE, "--dry-run", "--json"));

        assertEquals(before, export());
    }

    @Test
    void shouldUpdatePropertiesAndSchedulesAndKeepWhatIsNotMentioned() {
        apply(FILE);

        CliResult update = apply("""
                {"destinations": [{"destination": "queue://orders", "properties": {"maxDeliveries": null, "exclusive": true}}],
                 "schedules": [{"name": "leap", "cron": "0 4 29 2 *", "zone": "Europe/Berlin",
                                "destination": "queue://orders", "body": "go", "properties": {"job": "x"}}]}
                """);

        assertSays(0, "queue://orders (exclusive: (not set) -> true; maxDeliveries: 3 -> (not set))", update);
        assertEquals(
                FILE.replace("\"maxDeliveries\":\"3\"", "\"exclusive\":\"true\"")
                        .replace("0 3 29", "0 4 29"),
                export());
    }

    @Test
    void shouldKeepASubscriptionAndItsMessagesIfTheFileHasAnotherSelector() throws JMSException {
        apply(FILE);
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createProducer().setProperty("price", 50).send(context.createTopic("prices.eur"), "50");
        }

        CliResult conflict = apply(FILE.replace("price > 10", "price > 99").replace("Zürich", "Bern"));

        assertSays(1, "conflict subscription=high clientId=app (selector: price > 10 -> price > 99)", conflict);
        assertEquals(FILE, export());
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            assertEquals(1, admin.subscriptions("prices.eur").getFirst().messages());
        }
    }

    @Test
    void shouldReplaceAScheduleOnlyAfterItHasSentItsPostponedMessages() throws Exception {
        // The zone's offset makes the next minute begin in three seconds.
        ZoneOffset zone = ZoneOffset.ofTotalSeconds(
                Math.floorMod(-InstantSource.system().instant().getEpochSecond() - 3, 60));
        String file = """
                {"schedules": [{"name": "tick", "cron": "* * * * *", "zone": "%s", "destination": "queue://jobs"}]}
                """.formatted(zone);
        String changed = file.replace("* * * * *", "0 3 29 2 *");
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            admin.createQueue("jobs");
            admin.pauseQueue("jobs", Paused.SENDERS, "maintenance");
            assertSays(0, "create=1", apply(file));
            assertTrue(ConditionPoller.await(() -> apply(changed, "--dry-run").exitCode() == 1, 70_000));

            assertSays(1, "would delete its postponed messages", apply(changed));
            assertSays(0, "unchanged=1", apply(file));

            admin.resumeQueue("jobs");
            assertNotNull(context.createConsumer(context.createQueue("jobs")).receive(30_000));
            assertSays(0, "update=1", apply(changed));
        }
    }

    /** Returns the options that log in with the role {@code app}. */
    private String[] restartWithRule(String rule) throws Exception {
        Path users = directory.resolve("users.txt");
        Path password = Files.writeString(directory.resolve("password"), "pw");
        CliResult.run("pw", "users", "add", "deploy", "--roles", "app", "--file", users.toString());
        broker.close();
        broker = EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .users(users)
                .rights(Files.writeString(directory.resolve("rights.txt"), rule))
                .port(0)
                .start();
        return new String[] {"--user", "deploy", "--password-file", password.toString()};
    }

    @Test
    void shouldKeepAScheduleThatTheUserMayDeleteButNotCreate() throws Exception {
        String file = """
                {"schedules": [{"name": "leap", "cron": "0 3 29 2 *", "zone": "UTC", "destination": "queue://orders"}]}
                """;
        assertSays(0, "create=1", apply(file));
        String[] login = restartWithRule("allow app administer,create queue://orders");

        assertSays(1, "right=send", apply(file.replace("0 3", "0 4"), login));

        assertSays(0, "create=0 update=0 unchanged=1", apply(file, login));
    }

    @Test
    void shouldReportAConflictWithASubscriptionThatTheUserMayNotList() throws Exception {
        String[] login = restartWithRule("allow app receive,create topic://prices");
        String file = """
                {"subscriptions": [{"topic": "topic://prices", "clientId": "shop", "name": "high", "selector": "price > 10"}]}
                """;
        assertSays(0, "create=1", apply(file, login));

        assertSays(1, "(selector: price > 10 -> price > 20)", apply(file.replace("10", "20"), login));

        assertSays(0, "create=0 update=0 unchanged=1", apply(file, login));
    }

    /** This is what protects a subscription that an application creates after a command has looked for it. */
    @Test
    void shouldHaveTheBrokerRefuseToReplaceASubscriptionOnACommandsConnection() throws JMSException {
        apply(FILE);
        try (Connection connection = BrokerLogin.connect(broker.uri() + "?replaceSubscriptions=1", null, null)) {
            Session session = connection.createSession();
            Topic topic = session.createTopic("prices.*");

            JMSException e =
                    assertThrows(JMSException.class, () -> session.createSharedDurableConsumer(topic, "all", "a = 1"));

            assertEquals("EPONA-3005", e.getErrorCode());
            session.createSharedDurableConsumer(topic, "all").close();
        }
        assertEquals(FILE, export());
    }

    @Test
    void shouldPrintNoControlCharactersOfANameOrSelector() {
        String file = """
                {"subscriptions": [{"topic": "topic://t", "name": "a\\u202eb", "shared": true, "selector": "x = '\\u001b[2J\\n\\u2066'"}]}
                """;
        List<CliResult> runs = List.of(
                apply(file),
                apply(file.replace("2J", "3J")),
                CliResult.run("", "subscriptions", "list", "--url", broker.uri()),
                CliResult.run("", "subscriptions", "list", "--json", "--url", broker.uri()),
                CliResult.run("", "subscriptions", "create", "a\u202eb", "topic://t", "--url", broker.uri()),
                CliResult.run("", "definitions", "export", "--url", broker.uri()));

        for (CliResult run : runs) {
            assertTrue(run.toString().contains("a\\u202eb"), run::toString);
            assertTrue(run.toString().chars().allMatch(c -> c >= ' ' && c <= '~'), run::toString);
        }
        assertSays(0, "unchanged=1", apply(export().replace("{\"destination\":\"topic://t\"}", "")));
    }

    @Test
    void shouldListEveryInvalidDefinitionBeforeItChangesAnything() {
        String before = export();

        CliResult invalid = apply(FILE.replace("\"3\"", "\"three\"")
                .replace("\"selector\"", "\"selecter\"")
                .replace(",\"shared\":true", "")
                .replace("topic://prices.*\"}", "queue://Zürich\"}")
                .replace("Europe/Berlin", "Berlin"));

        assertSays(1, "destinations[1]: property not allowed: key=maxDeliveries value=three", invalid);
        assertSays(1, "destinations[2]: destination is defined twice", invalid);
        assertSays(1, "subscriptions[0]: a durable subscription needs a clientId", invalid);
        assertSays(1, "subscriptions[1]: field is unknown: field=selecter", invalid);
        assertSays(1, "schedules[0]: no such time zone: zone=Berlin", invalid);
        assertSays(1, "field is unknown: field=queues", apply("{\"queues\":[]}"));
        assertSays(1, "not valid JSON: line=6 ", apply(FILE.replace("Zürich\"},", "Zürich\"}")));
        assertSays(1, "the text ends inside the JSON object", apply(FILE.substring(0, FILE.indexOf(']'))));
        assertSays(1, "expected a JSON object", apply(""));
        assertSays(1, "epona journal import", apply("{\"epona\":\"messages\",\"version\":2}\n{}"));
        assertEquals(before, export());
    }

    @Test
    void shouldReadFilesAsWindowsSavesThem() throws IOException {
        Path file = directory.resolve("definitions.json");
        String[] arguments = {"definitions", "apply", file.toString(), "--url", broker.uri()};
        apply(FILE);

        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Files.writeString(file, "\uFEFF" + FILE.replace("\n", "\r\n"), charset);
            assertSays(0, "create=0 update=0 unchanged=7", CliResult.run("", arguments));
        }
        Files.writeString(file, FILE, StandardCharsets.ISO_8859_1);
        assertSays(1, "save it as UTF-8", CliResult.run("", arguments));
    }

    @Test
    void shouldExportAScheduleThatIsLargerThanAPageOfAReport() {
        String properties = IntStream.range(100, 350)
                .mapToObj(i -> "\"p" + i + "\":\"" + i + "\"")
                .collect(Collectors.joining(","));
        String large =
                FILE.replace("\"go\"", "\"a" + "😀".repeat(70_000) + "\"").replace("\"job\":\"x\"", properties);

        assertEquals(0, apply(large).exitCode());

        assertTrue(large.equals(export()));
    }

    @Test
    void shouldChangeNothingIfAClientCouldNotSendADefinition() {
        String before = export();
        String file = FILE.replace("\"app\"", "\"a\\u0007p\"");

        assertSays(1, "clientId=a\\u0007p: client id has a control character", apply(file, "--dry-run"));
        assertSays(1, "client id has a control character", apply(file));
        assertSays(1, "client id is too long", apply(FILE.replace("app", "a".repeat(2_000))));
        assertSays(1, "half of a surrogate pair: schedule=leap", apply(FILE.replace("\"x\"", "\"\\ud83d\"")));

        assertEquals(before, export());
    }

    @Test
    void shouldChangeNothingWhileAClientIdIsInUse() {
        try (JMSContext application = new EponaConnectionFactory(broker.uri()).createContext()) {
            application.setClientID("app");
            application.start();

            assertSays(1, "clientId=app: client id is in use", apply(FILE));
        }

        assertSays(0, "create=7 update=0 unchanged=0", apply(FILE));
        assertEquals(FILE, export());
    }
}
