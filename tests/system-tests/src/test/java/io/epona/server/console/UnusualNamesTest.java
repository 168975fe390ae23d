package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.text.JsonWriter;
import io.epona.testing.Full;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every command and HTTP route that takes a name works with any legal one. */
@Full
class UnusualNamesTest {
    @TempDir
    private static Path directory;

    private static HttpBrokerFixture rig;

    @BeforeAll
    static void start() throws Exception {
        rig = new HttpBrokerFixture(null).onDisk(directory.resolve("data")).start();
    }

    @AfterAll
    static void stop() {
        rig.close();
    }

    static Stream<String> names() throws IOException {
        Path file = Files.writeString(directory.resolve("arguments"), "--help");
        return Stream.of(
                "new orders 0 0",
                " ",
                "why?",
                "a*b",
                "100%s %41 +&=#;",
                "a/b://c",
                "-x",
                "@" + file,
                "\"it's\" \\ ${user.home} $1,",
                "Größe.注文.🐎",
                "ü".repeat(500));
    }

    /** Runs a command whose words are separated by spaces, with the name in place of NAME, and returns its output. */
    private static String epona(String name, String command) {
        String[] arguments = Stream.of(
                        command.replace("URL", "--url=" + rig.broker().uri()).split(" "))
                .map(word -> word.replace("CRON", "0 3 * * *").replace("NAME", name))
                .toArray(String[]::new);
        CliResult run = CliResult.run("saddle\n", arguments);
        assertEquals(0, run.exitCode(), command + " " + run);
        return String.join("\n", run.out());
    }

    private static void assertPrints(String expected, String name, String command) {
        String out = epona(name, command);
        assertTrue(out.contains(expected), command + " printed " + out);
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldAcceptANameInEveryCommand(String name) {
        String queue = JsonWriter.quoted("queue://" + name);
        String topic = JsonWriter.quoted("topic://" + name);
        epona(name, "destinations create URL queue://NAME topic://NAME queue://NAME.2 --set retentionMs=3600000");
        epona(name, "destinations set URL queue://NAME deadLetterQueue=DLQ.* maxDeliveries=3");
        epona(name, "destinations pause URL queue://NAME");
        epona(name, "destinations resume URL queue://NAME");
        epona(name, "send URL queue://NAME");
        epona(name, "send URL queue://NAME --delay-ms=3600000");
        assertPrints(queue, name, "destinations list URL --json -- NAME");
        assertPrints(queue, name, "destinations stats URL --json queue://NAME");
        epona(name, "consumers list URL queue://NAME");
        assertPrints("saddle", name, "messages browse URL --json queue://NAME");
        assertPrints(queue, name, "messages find URL --json queue://NAME");
        assertPrints("dueMs", name, "messages delayed URL --json queue://NAME");
        assertPrints("rescheduled=1", name, "messages reschedule URL queue://NAME --all --to=+2h");
        assertPrints("cancelled=1", name, "messages cancel URL queue://NAME --all");
        assertPrints("moved=1", name, "messages move URL queue://NAME queue://NAME.2");
        assertPrints("purged=1", name, "messages purge URL queue://NAME.2");
        assertPrints("replayed=1", name, "messages replay URL queue://NAME --from=-1h");
        assertPrints("saddle", name, "receive URL queue://NAME --count=1");
        epona(name, "schedules create URL --cron=CRON -- NAME queue://NAME");
        assertPrints(queue, name, "schedules list URL --json");
        epona(name, "schedules delete URL -- NAME");

        epona(name, "subscriptions create URL --client-id=NAME -- NAME topic://NAME");
        epona(name, "send URL topic://NAME");
        assertPrints(JsonWriter.quoted(name), name, "subscriptions list URL --json topic://NAME");
        assertPrints("unshared", name, "subscriptions list URL topic://NAME");
        assertPrints(topic, name, "subscriptions browse URL --json --client-id=NAME -- NAME");
        assertPrints("purged=1", name, "subscriptions purge URL --client-id=NAME -- NAME");
        epona(name, "subscriptions seek URL --to=start --client-id=NAME -- NAME");
        assertPrints("saddle", name, "receive URL topic://NAME --durable=NAME --client-id=NAME --count=1");
        assertPrints("droppedMessages=0", name, "subscriptions delete URL --client-id=NAME -- NAME");
        for (String destination : List.of("queue://NAME", "queue://NAME.2", "topic://NAME")) {
            epona(name, "destinations delete URL " + destination);
        }
    }

    private static Map<?, ?> http(String name, String method, String path) throws Exception {
        return ConsoleRoutesTest.ask(
                rig, method, "/api/" + path.replace("NAME", URLEncoder.encode(name, StandardCharsets.UTF_8)));
    }

    private static int rowCount(String name, String path) throws Exception {
        return ((List<?>) http(name, "GET", path).get("rows")).size();
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldAcceptANameInEveryRoute(String plain) throws Exception {
        // The names differ from those of the commands, whose history stays in the journal.
        String name = plain + " ";
        for (String destination : List.of("queue://NAME", "queue://NAME.2", "topic://NAME")) {
            http(name, "POST", "destinations/create?destination=" + destination);
            http(name, "POST", "destinations/set?property=retentionMs&value=3600000&destination=" + destination);
            http(name, "POST", "destinations/pause?destination=" + destination);
            http(name, "POST", "destinations/resume?destination=" + destination);
        }
        String key = "?subscription=NAME&clientId=NAME";
        http(name, "POST", "subscriptions/create" + key + "&topic=NAME");
        epona(name, "send URL queue://NAME");
        epona(name, "send URL topic://NAME");

        assertEquals(0, rowCount(name, "consumers?destination=queue://NAME"));
        assertEquals(1, rowCount(name, "messages?queue=NAME"));
        assertEquals(1, rowCount(name, "messages/find?destination=queue://NAME"));
        assertEquals(0, rowCount(name, "messages/delayed?queue=NAME"));
        assertEquals(
                1, http(name, "POST", "messages/move?queue=NAME&target=NAME.2").get("moved"));
        assertEquals(
                1, http(name, "POST", "messages/replay?queue=NAME&from=-1h").get("replayed"));
        assertEquals(1, http(name, "POST", "messages/purge?queue=NAME").get("purged"));
        assertEquals(1, rowCount(name, "subscriptions?topic=NAME"));
        assertEquals(1, rowCount(name, "subscriptions/messages" + key));
        assertEquals(200, rig.get("/metrics").statusCode());
        assertEquals(1, http(name, "POST", "subscriptions/purge" + key).get("purged"));
        http(name, "POST", "subscriptions/seek" + key + "&to=start");
        assertEquals(
                1,
                http(name, "POST", "subscriptions/delete" + key + "&force=true").get("droppedMessages"));
        for (String destination : List.of("queue://NAME", "queue://NAME.2", "topic://NAME")) {
            http(name, "POST", "destinations/delete?force=true&destination=" + destination);
        }
    }

    @Test
    void shouldReadUnencodedUtf8AndRejectOtherEncodings() throws Exception {
        URI server = URI.create(rig.url());
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            String request =
                    "POST /api/destinations/create?destination=queue://Maß HTTP/1.1\r\nHost: localhost\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            assertEquals(200, HttpBrokerFixture.status(socket));
        }

        assertEquals(0, rowCount("Maß", "messages?queue=NAME"));
        assertEquals(400, rig.get("/api/messages?queue=Ma%DF").statusCode());
    }
}
