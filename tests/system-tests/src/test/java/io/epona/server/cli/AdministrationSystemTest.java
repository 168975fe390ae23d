package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Administers a broker by commands. */
@Extended
class AdministrationSystemTest {
    private EponaBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder().inMemory().port(0).start();
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            for (int i = 0; i < 5; i++) {
                context.createProducer().setProperty("index", i).send(context.createQueue("orders"), "text " + i);
            }
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private String[] withUrl(String... arguments) {
        List<String> all = new ArrayList<>(Arrays.asList(arguments));
        all.addAll(List.of("--url", broker.uri()));
        return all.toArray(new String[0]);
    }

    private int execute(String... arguments) {
        return CliResult.exitCodeOf(withUrl(arguments));
    }

    private List<String> output(String... arguments) throws IOException, InterruptedException {
        CliResult command = CliResult.run("", withUrl(arguments));
        assertEquals(CliExitCode.OK, command.exitCode(), command.err()::toString);
        return command.out();
    }

    @Test
    void shouldListAndDescribeDestinations() throws Exception {
        assertEquals(CliExitCode.OK, execute("destinations", "create", "topic://news", "queue://a.b"));

        List<String> table = output("destinations", "list");

        assertEquals(4, table.size());
        assertTrue(table.get(0).matches("DESTINATION +MESSAGES +IN FLIGHT +DELAYED +BYTES +CONSUMERS +SUBSCRIPTIONS"));
        assertTrue(table.get(1).matches("queue://a\\.b +0 +0 +0 +0 +0 +-"), table.get(1));
        assertTrue(table.get(2).matches("queue://orders +5 +0 +0 +\\d+ +0 +-"), table.get(2));
        assertTrue(table.get(3).matches("topic://news +0 +0 +0 +0 +0 +0"), table.get(3));
        assertEquals(
                List.of("{\"destination\":\"queue://a.b\",\"messages\":0,\"inFlight\":0,\"delayed\":0,"
                        + "\"bytes\":0,\"consumers\":0}"),
                output("destinations", "list", "a.*", "--json"));
        assertEquals(
                List.of("destination=topic://news messages=0 inFlight=0 delayed=0 bytes=0 consumers=0 subscriptions=0"
                        + " oldestMs=0 inPerSecond=0 outPerSecond=0"),
                output("destinations", "stats", "topic://news"));
        assertEquals(
                CliExitCode.FAILED,
                CliResult.run("", withUrl("destinations", "stats", "queue://news"))
                        .exitCode());
        assertEquals(CliExitCode.USAGE, execute("destinations", "stats", "news"));
    }

    @Test
    void shouldSetDestinationProperties() throws Exception {
        assertEquals(
                CliExitCode.OK,
                execute(
                        "destinations",
                        "create",
                        "queue://bills",
                        "--set",
                        "maxDeliveries=5",
                        "--set",
                        "expiryQueue=x"));
        assertEquals(
                CliExitCode.OK,
                execute("destinations", "set", "queue://bills", "redeliveryDelayMs=7", "--unset", "expiryQueue"));

        assertEquals(
                List.of("{\"destination\":\"queue://bills\",\"messages\":0,\"inFlight\":0,\"delayed\":0,"
                        + "\"bytes\":0,\"consumers\":0,"
                        + "\"properties\":{\"maxDeliveries\":\"5\",\"redeliveryDelayMs\":\"7\"}}"),
                output("destinations", "list", "bills", "--json"));
        assertEquals(CliExitCode.FAILED, execute("destinations", "set", "queue://bills", "maxDeliveries=many"));
        assertEquals(CliExitCode.FAILED, execute("destinations", "set", "queue://nobody", "maxDeliveries=1"));
        assertEquals(CliExitCode.USAGE, execute("destinations", "set", "queue://bills"));
        assertEquals(CliExitCode.USAGE, execute("destinations", "set", "queue://bills", "maxDeliveries"));
    }

    @Test
    void shouldPauseAndResume() throws Exception {
        assertEquals(
                CliExitCode.OK,
                execute("destinations", "pause", "queue://orders", "--receivers", "--reason", "disk is changed"));

        List<String> table = output("destinations", "list");
        assertTrue(table.get(0).endsWith("  PAUSED"), table.get(0));
        assertTrue(table.get(1).endsWith("  receivers disk is changed"), table.get(1));
        assertTrue(output("destinations", "list", "--json")
                .get(0)
                .contains("\"paused\":\"receivers\",\"pauseReason\":\"disk is changed\""));

        assertEquals(CliExitCode.OK, execute("destinations", "resume", "queue://orders"));
        assertFalse(output("destinations", "list").get(0).contains("PAUSED"));
        assertEquals(CliExitCode.FAILED, execute("destinations", "pause", "queue://nobody"));
        assertEquals(CliExitCode.USAGE, execute("destinations", "pause", "orders"));
    }

    @Test
    void shouldShowLimits() throws Exception {
        assertEquals(
                CliExitCode.OK, execute("destinations", "set", "queue://orders", "maxMessages=9", "atLimit=refuse"));

        String stats = output("destinations", "stats", "queue://orders").getFirst();

        assertTrue(stats.contains(" maxMessages=9 atLimit=refuse"), stats);
    }

    @Test
    void shouldExplainABacklogButLeaveTheJsonFieldsAlone() throws Exception {
        AtomicBoolean isSending = new AtomicBoolean(true);
        Thread sender = Thread.ofPlatform().start(() -> {
            try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
                while (isSending.get()) {
                    context.createProducer().send(context.createQueue("orders"), "more");
                }
            }
        });
        String stats;
        try {
            stats = output("destinations", "stats", "queue://orders").getFirst();
        } finally {
            isSending.set(false);
            sender.join();
        }

        assertTrue(stats.matches(".* oldestMs=[1-9]\\d* inPerSecond=[1-9]\\d* outPerSecond=0"), stats);
        String json =
                output("destinations", "stats", "queue://orders", "--json").getFirst();
        assertTrue(json.endsWith("\"consumers\":0}"), json);
    }

    @Test
    void shouldShowDeadLettersAndReturnOnlyThoseThatFit() throws Exception {
        output("destinations", "set", "queue://orders", "maxDeliveries=1");
        try (JMSContext context =
                new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"), "index < 2");
            for (int i = 0; i < 2; i++) {
                assertNotNull(consumer.receive(30_000));
                context.rollback();
            }
        }
        String letter = output("messages", "browse", "queue://DLQ.orders").getFirst();
        String tail = " deadLetterCause=maxDeliveries attempts=1 origin=queue://orders bodyKind=text body=\"text 0\"";
        assertTrue(letter.endsWith(tail), letter);
        output("destinations", "set", "queue://orders", "maxMessages=4", "atLimit=dropOldest");

        CliResult stopped = CliResult.run("", withUrl("messages", "return", "queue://DLQ.orders"));

        assertEquals(CliExitCode.FAILED, stopped.exitCode());
        assertTrue(stopped.err().toString().contains("atLimit=dropOldest moved=1 remaining=1"), stopped::toString);
        List<String> queued = output("messages", "browse", "queue://orders");
        assertEquals(4, queued.size());
        assertTrue(queued.getLast().endsWith(" deliveryCount=1 bodyKind=text body=\"text 0\""), queued::toString);
    }

    @Test
    void shouldShowOnlyTheStartOfABody() throws Exception {
        String start = "x".repeat(79);
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            for (String end : List.of("", "y", "yz", "\uD83D\uDC0E", "\n")) {
                context.createProducer().send(context.createQueue("long"), start + end);
            }
        }

        assertEquals(
                List.of(start, start + "y", start + "y...", start + "...", '"' + start + "\\" + "u000a\""),
                output("messages", "browse", "queue://long").stream()
                        .map(line -> line.split(" body=")[1])
                        .toList());
    }

    @Test
    void shouldRequireForceToDeleteADestinationInUse() throws Exception {
        assertEquals(CliExitCode.FAILED, execute("destinations", "delete", "queue://orders"));

        assertEquals(
                List.of("{\"deleted\":\"queue://orders\",\"droppedMessages\":5}"),
                output("destinations", "delete", "queue://orders", "--force", "--json"));

        assertEquals(CliExitCode.FAILED, execute("destinations", "delete", "queue://orders"), "there is none");
    }

    @Test
    void shouldShowRemoveAndMoveMessages() throws Exception {
        List<String> browsed = output("messages", "browse", "queue://orders", "--json", "--selector", "index > 2");
        assertEquals(2, browsed.size());
        assertTrue(browsed.getFirst().contains("\"properties\":{\"index\":3"), browsed.getFirst());
        assertTrue(browsed.getFirst().endsWith("\"body\":\"text 3\"}"), browsed.getFirst());

        assertEquals(List.of("purged=2 leftInFlight=0"), output("messages", "purge", "queue://orders", "--limit", "2"));
        assertEquals(CliExitCode.FAILED, execute("messages", "move", "queue://orders", "queue://kept"), "no target");
        assertEquals(CliExitCode.OK, execute("destinations", "create", "queue://kept"));
        assertEquals(
                List.of("moved=1 leftInFlight=0"),
                output("messages", "move", "queue://orders", "queue://kept", "--selector", "index = 4"));

        assertEquals(CliExitCode.FAILED, execute("messages", "purge", "queue://orders", "--selector", "index ="));
        assertEquals(CliExitCode.USAGE, execute("messages", "purge", "topic://orders"));
        assertEquals(CliExitCode.USAGE, execute("messages", "purge", "queue://orders", "--limit", "0"));
        assertEquals(
                1, output("messages", "browse", "queue://kept", "--limit", "2").size());
    }
}
