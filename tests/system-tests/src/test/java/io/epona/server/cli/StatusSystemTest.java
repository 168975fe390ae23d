package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Retention;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Status queries from the command line and over HTTP. */
@Extended
class StatusSystemTest {
    private static final Pattern MONITORING = Pattern.compile(".*, console at (http://127\\.0\\.0\\.1:\\d+/)");

    @Test
    void shouldReportBrokerHealthInTheExitCode() throws Exception {
        String uri;
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            uri = broker.uri();
            CliResult well = CliResult.run("", "status", "--url", broker.uri());
            assertEquals(CliExitCode.OK, well.exitCode(), well.err()::toString);
            assertTrue(well.out().stream().anyMatch(line -> line.matches("connections +1")), well.out()::toString);

            try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
                context.createProducer().send(context.createQueue("DLQ.orders"), "given up");
            }
            CliResult troubled = CliResult.run("", "status", "--url", broker.uri(), "--json");
            assertEquals(CliExitCode.INCOMPLETE, troubled.exitCode());
            JsonCheck.assertObjects(1, troubled.out());
            assertTrue(
                    troubled.out().getFirst().contains("{\"subject\":\"queue://DLQ.orders\""),
                    troubled.out()::toString);
        }
        CliResult gone = CliResult.run("", "status", "--url", uri);
        assertEquals(CliExitCode.FAILED, gone.exitCode());
        assertEquals(1, gone.err().size(), gone.err()::toString);
    }

    @Test
    void shouldNameTheLimitThatRejectsMessages() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            admin.setQueueProperties("large", true, Map.of("maxBytes", "10", "atLimit", "refuse"));
            context.createProducer().send(context.createQueue("large"), "more than that");

            CliResult full = CliResult.run("", "status", "--url", broker.uri());

            assertTrue(
                    full.out().stream()
                            .anyMatch(line ->
                                    line.startsWith("! queue://large is full") && line.contains("maxBytes=10;")),
                    full.out()::toString);
        }
    }

    @Test
    void shouldNotReportLimitsThatRejectNothing() throws Exception {
        // The rule matches the name of the pattern t.#, but not the busy topic.
        DestinationSettings settings = DestinationSettings.DEFAULT.with(new DestinationSettings.Rule(
                NamePattern.of("t.*"),
                DeliveryPolicy.DEFAULT,
                new DestinationLimits(1, 0, 0, DestinationLimits.AtLimit.BLOCK),
                Retention.NONE));
        try (EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .destinations(settings)
                        .start();
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createSharedDurableConsumer(context.createTopic("t.#"), "all")
                    .close();
            admin.setTopicProperties("t.quiet", true, Map.of("maxMessages", "1"));
            context.createProducer()
                    .send(context.createTopic("t.busy.eu"), "1")
                    .send(context.createTopic("t.busy.eu"), "2");
            for (String atLimit : List.of("dropOldest", "deadLetter")) {
                admin.setQueueProperties(atLimit, true, Map.of("maxMessages", "1", "atLimit", atLimit));
                context.createProducer().send(context.createQueue(atLimit), "at the limit");
            }

            CliResult status = CliResult.run("", "status", "--url", broker.uri());

            assertEquals(CliExitCode.OK, status.exitCode(), status.out()::toString);
        }
    }

    @Test
    void shouldReportItsHttpPort() throws Exception {
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0")) {
            broker.awaitReady();
            Matcher ready = MONITORING.matcher(broker.out().getFirst());
            assertTrue(ready.matches(), broker.out()::toString);

            HttpRequest request = HttpRequest.newBuilder(URI.create(ready.group(1) + "health/ready"))
                    .build();
            assertEquals(
                    200,
                    HttpClient.newHttpClient()
                            .send(request, BodyHandlers.ofString())
                            .statusCode());

            String taken = Integer.toString(URI.create(ready.group(1)).getPort());
            CliProcess refused = CliProcess.run("", "run", "--memory", "--port", "0", "--http-port", taken);
            assertEquals(CliExitCode.START_REFUSED, refused.exitCode());
            assertLinesMatch(
                    List.of(".*no configuration file is in effect.*", "epona: .*http.port=" + taken + " .*"),
                    refused.err());
        }
    }

    @Test
    void shouldDisableTheHttpPortOnRequest() throws Exception {
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0", "--http-port=-1")) {
            broker.awaitReady();
            assertTrue(broker.out().getFirst().endsWith("nothing on disk"), broker.out()::toString);
        }
    }

    @Test
    void shouldLeadWithAVerdictAndUseHumanUnitsOnATerminal() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            CliResult well = CliResult.onTerminal("status", "--url", broker.uri());
            admin.setQueueProperties("large", true, Map.of("maxBytes", "2048"));
            CliResult.run("x".repeat(3_000), "send", "queue://large", "--url", broker.uri());
            CliResult full = CliResult.onTerminal("status", "--url", broker.uri());
            CliResult json = CliResult.onTerminal("status", "--url", broker.uri(), "--json");

            assertLinesMatch(
                    List.of("Healthy: no problems found.", ">> >>", "heap budget .* of [\\d.]+ [MG]iB", ">> >>"),
                    well.out());
            assertLinesMatch(
                    List.of("Needs attention: 1 problem found.", "", "! queue://large .* maxBytes=2.0 KiB", ">> >>"),
                    full.out());
            assertEquals(CliExitCode.INCOMPLETE, full.exitCode());
            JsonCheck.assertObjects(1, json.out());
        }
    }
}
