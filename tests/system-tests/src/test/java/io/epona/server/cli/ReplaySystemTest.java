package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.wire.MessagesHandledDecoder;
import io.epona.server.shell.CliExitCode;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays messages from the command line. */
@Extended
class ReplaySystemTest {
    private static final String TO_AUDIT = "messages replay queue://orders --from -2h --to-queue audit";

    @TempDir
    Path directory;

    private EponaBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder().dataDirectory(directory).port(0).start();
        run("destinations", "create", "queue://orders", "topic://prices", "--set", "retentionMs=3600000");
        run("destinations", "create", "queue://audit");
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue("orders"))) {
            for (int i = 0; i < 5; i++) {
                context.createProducer().setProperty("index", i).send(context.createQueue("orders"), "text " + i);
                context.createProducer().send(context.createTopic("prices"), "price " + i);
                consumer.receive(10_000);
            }
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private CliResult execute(String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", broker.uri()));
        return CliResult.run("", all.toArray(new String[0]));
    }

    private CliResult run(String... arguments) throws Exception {
        CliResult command = execute(arguments);
        assertEquals(CliExitCode.OK, command.exitCode(), command.err()::toString);
        return command;
    }

    private void fails(int exitCode, String reason, String... arguments) throws Exception {
        CliResult command = execute(arguments);
        assertEquals(exitCode, command.exitCode());
        assertTrue(command.err().toString().contains(reason), command.err()::toString);
    }

    @Test
    void shouldReplayMessagesAndShowHowToContinue() throws Exception {
        CliResult first = run("messages", "replay", "queue://orders", "--from", "-2h", "--selector", "index > 1");

        assertEquals(List.of("replayed=3"), first.out());
        Matcher hint = Pattern.compile("same command again.*--resume (\\d+)")
                .matcher(first.err().toString());
        assertTrue(hint.find(), first.err()::toString);
        assertEquals(
                List.of("{\"replayed\":0}"),
                run("messages", "replay", "queue://orders", "--resume", hint.group(1), "--json")
                        .out());
        assertEquals(
                List.of("replayed=5"),
                run("messages", "replay", "topic://prices", "--from", "-2h", "--to-queue", "audit")
                        .out());
        assertEquals(5, run("messages", "browse", "queue://audit").out().size());
    }

    /** Kills a replay to the queue audit after its messages have arrived but before the command gets the response. */
    private void killReplay() throws Exception {
        CountDownLatch responses = new CountDownLatch(2);
        try (FrameProxy proxy = new FrameProxy(URI.create(broker.uri()).getPort())) {
            proxy.rule((_, template, frame) -> {
                if (template == MessagesHandledDecoder.TEMPLATE_ID) {
                    responses.countDown();
                }
                return responses.getCount() == 0 ? 0 : frame.limit();
            });
            try (CliProcess first = CliProcess.start((TO_AUDIT + " --url " + proxy.uri()).split(" "))) {
                assertTrue(
                        responses.await(1, TimeUnit.MINUTES), () -> first.err().toString());
            }
        }
    }

    @Test
    void shouldResumeWhereTheSameCommandWasKilled() throws Exception {
        killReplay();

        CliResult second = run(TO_AUDIT.split(" "));

        assertEquals(List.of("replayed=0"), second.out());
        assertTrue(second.err().toString().contains("resuming an interrupted replay"), second.err()::toString);
        assertEquals(5, run("messages", "browse", "queue://audit").out().size());
        assertEquals(List.of("replayed=5"), run(TO_AUDIT.split(" ")).out(), "a finished one is not taken up");
    }

    @Test
    void shouldStartOverOnRequest() throws Exception {
        killReplay();

        assertEquals(
                List.of("replayed=5"), run((TO_AUDIT + " --anew").split(" ")).out());
        fails(CliExitCode.USAGE, "mutually exclusive", (TO_AUDIT + " --anew --resume 1").split(" "));
    }

    @Test
    void shouldCreateSubscriptionsThatStartInHistory() throws Exception {
        run("subscriptions", "create", "late", "topic://prices", "--from", "-2h");
        run("subscriptions", "create", "late", "topic://prices", "--from", "start", "--client-id", "reader");
        assertEquals(List.of("price 0", "price 4"), ends(null));
        assertEquals(List.of("price 0", "price 4"), ends("reader"));
        fails(
                CliExitCode.FAILED,
                "subscription exists, use 'epona subscriptions seek' to move it",
                "subscriptions",
                "create",
                "late",
                "topic://prices");
        run("subscriptions", "seek", "late", "--to", "-1h");
        assertEquals(List.of("price 0", "price 4"), ends(null));
        run("subscriptions", "create", "named", "topic://prices", "--client-id", "one");
        run("subscriptions", "create", "named", "topic://prices", "--client-id", "other");
        fails(
                CliExitCode.FAILED,
                "subscription name is ambiguous, specify the client id",
                "subscriptions",
                "seek",
                "named",
                "--to",
                "-1h");
        run("subscriptions", "seek", "late", "--to", "-1h", "--client-id", "reader");
        assertEquals(List.of("price 0", "price 4"), ends("reader"));
        fails(CliExitCode.USAGE, "--to: not a time: value=soon", "subscriptions", "seek", "late", "--to", "soon");
    }

    /** The first and the last of a subscription's five messages. */
    private List<String> ends(String clientId) throws Exception {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            if (clientId != null) {
                context.setClientID(clientId);
            }
            try (JMSConsumer consumer = clientId == null
                    ? context.createSharedDurableConsumer(context.createTopic("prices"), "late")
                    : context.createDurableConsumer(context.createTopic("prices"), "late")) {
                List<String> texts = new ArrayList<>();
                for (int i = 0; i < 5; i++) {
                    texts.add(consumer.receiveBody(String.class, 10_000));
                }
                return List.of(texts.get(0), texts.get(4));
            }
        }
    }

    @Test
    void shouldFindAndTraceMessages() throws Exception {
        List<String> found = run("messages", "find", "queue://orders", "--property", "index=3", "--from", "-1h")
                .out();
        assertEquals(2, found.size());
        assertTrue(found.get(1).contains(" gone "), found.get(1));
        String id = found.get(1).split(" ")[0];

        assertEquals(found, run("messages", "find", "--id", id).out());
        List<String> events = run("messages", "trace", id).out();
        assertEquals(4, events.size(), events::toString);
        assertTrue(events.get(1).contains(" stored "), events.get(1));
        assertTrue(events.get(2).contains(" delivered "), events.get(2));
        assertTrue(events.get(3).contains(" left "), events.get(3));
        fails(CliExitCode.USAGE, "destination must be", "messages", "find", "orders");
        fails(CliExitCode.USAGE, "not a time: value=soon", "messages", "find", "--to", "soon");
        fails(CliExitCode.FAILED, "selector", "messages", "find", "--selector", "index >");
    }

    @Test
    void shouldDescribeTheTimeSyntax() throws Exception {
        fails(
                CliExitCode.USAGE,
                "--from: not a time: value=yesterday allowed=2026-12-19T10:00:00Z",
                "messages",
                "replay",
                "queue://orders",
                "--from",
                "yesterday");
        fails(CliExitCode.USAGE, "--from is missing", "messages", "replay", "queue://orders");
        fails(CliExitCode.USAGE, "requires --to-queue", "messages", "replay", "topic://prices", "--from", "-2h");
        fails(
                CliExitCode.FAILED,
                "time is not in the past: from=2999-01-01T00:00:00Z now=",
                "messages",
                "replay",
                "queue://orders",
                "--from",
                "2999-01-01T00:00:00Z");
    }
}
