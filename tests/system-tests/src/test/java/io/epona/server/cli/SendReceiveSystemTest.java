package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CliExitCode;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends and receives as users do from a shell: every command a process of its own. */
@Full
class SendReceiveSystemTest {
    private static final String QUEUE = "queue://orders";
    private static final List<String> LINES = List.of("two horses", "", "drei Äpfel 🍏", "{\"four\":4}");

    @TempDir
    private Path directory;

    private CliProcess broker;
    private String url;

    @BeforeEach
    void startBroker() throws IOException, InterruptedException {
        broker = CliProcess.start("run", "--data", directory.resolve("data").toString(), "--port", "0");
        url = broker.awaitReady();
    }

    @AfterEach
    void endBroker() {
        broker.close();
    }

    @Test
    void shouldReceiveTheLinesThatWereSentInTheirOrder() throws IOException, InterruptedException {
        CliProcess send = CliProcess.run(String.join("\n", LINES), "send", QUEUE, "--url", url);
        CliProcess receive = CliProcess.run("", "receive", QUEUE, "--url", url);

        assertEquals(CliExitCode.OK, send.exitCode(), send.err()::toString);
        assertTrue(send.err().getFirst().startsWith("sent 4 messages in "), send.err()::toString);
        assertEquals(CliExitCode.OK, receive.exitCode(), receive.err()::toString);
        assertEquals(LINES, receive.out());
        assertEquals(1, receive.err().size(), receive.err()::toString);
    }

    @Test
    void shouldKeepConfirmedMessagesAcrossAStop() throws IOException, InterruptedException {
        CliResult.run(String.join("\n", LINES), "send", QUEUE, "--url", url, "--transacted-batch", "3");
        broker.terminate();
        startBroker();

        CliResult receive = CliResult.run("", "receive", QUEUE, "--url", url, "--count", "4");

        assertEquals(LINES, receive.out());
        assertEquals(CliExitCode.OK, receive.exitCode());
    }

    @Test
    void shouldReceiveTheRequestedCountAndLeaveTheRest() throws IOException, InterruptedException {
        CliResult.run("", "send", QUEUE, "--url", url, "--count", "250", "--size", "5");

        CliResult first = CliResult.run("", "receive", QUEUE, "--url", url, "--count", "120");
        CliResult rest = CliResult.run("", "receive", QUEUE, "--url", url, "--count", "130");

        assertEquals(
                IntStream.rangeClosed(1, 120)
                        .mapToObj(SendReceiveSystemTest::body)
                        .toList(),
                first.out());
        assertEquals(
                IntStream.rangeClosed(121, 250)
                        .mapToObj(SendReceiveSystemTest::body)
                        .toList(),
                rest.out());
    }

    @Test
    void shouldFailIfFewerArriveThanRequested() throws IOException, InterruptedException {
        CliResult receive = CliResult.run("", "receive", QUEUE, "--url", url, "--count", "1", "--timeout", "100");

        assertEquals(CliExitCode.FAILED, receive.exitCode());
    }

    @Test
    void shouldKeepATopicsMessagesForADurableSubscription() throws IOException, InterruptedException {
        receiveDurably("--timeout", "100");
        CliResult.run("extra\npaper\n", "send", "topic://news", "--url", url);

        assertEquals(List.of("extra", "paper"), receiveDurably("--count", "2").out());
    }

    @Test
    void shouldFollowUntilItIsInterrupted() throws IOException, InterruptedException {
        try (CliProcess receive = CliProcess.start("receive", QUEUE, "--url", url, "--follow")) {
            CliProcess.run("late\n", "send", QUEUE, "--url", url);
            receive.awaitLine("late");

            receive.interrupt();

            assertTrue(receive.err().getFirst().startsWith("received 1 messages in "), receive.err()::toString);
        }
        CliProcess again = CliProcess.run("", "receive", QUEUE, "--url", url, "--timeout", "300");
        assertEquals(List.of(), again.out());
    }

    @Test
    void shouldSendTheLinesOfAFile() throws IOException, InterruptedException {
        Path file = Files.write(directory.resolve("orders.txt"), LINES);

        CliResult.run("", "send", QUEUE, "--url", url, "--file", file.toString());

        assertEquals(
                LINES,
                CliResult.run("", "receive", QUEUE, "--url", url, "--count", "4")
                        .out());
    }

    @Test
    void shouldReportAnUnreachableBrokerInOneLine() throws IOException, InterruptedException {
        broker.terminate();

        CliProcess send = CliProcess.run("x\n", "send", QUEUE, "--url", url + "?resumeTimeoutMs=500");

        assertEquals(CliExitCode.FAILED, send.exitCode());
        assertEquals(1, send.err().size(), send.err()::toString);
    }

    @Test
    void shouldRejectAnInvalidDestination() throws IOException, InterruptedException {
        CliResult send = CliResult.run("", "send", "orders", "--url", url);

        assertEquals(CliExitCode.USAGE, send.exitCode());
        assertEquals(
                List.of("epona: destination must be queue://name or topic://name: destination=orders"), send.err());
    }

    private CliResult receiveDurably(String option, String value) throws IOException, InterruptedException {
        return CliResult.run(
                "",
                "receive",
                "topic://news",
                "--url",
                url,
                "--durable",
                "all",
                "--client-id",
                "reader",
                option,
                value);
    }

    private static String body(int number) {
        return (number + " xxxxx").substring(0, 5);
    }
}
