package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.ConditionPoller;
import io.epona.harness.Ports;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The harness of the archive measures a broker from {@code epona init}, as a user with narrow permissions. */
@Full
class InstalledHarnessTest {
    private static final String PASSWORD = "c0rrect horse&battery";
    private static final String SHORT = " --warmup 0 --duration 0.2";

    @TempDir
    Path directory;

    private String epona;

    @Test
    void shouldMeasureASecuredBrokerAndLeaveNothingBehind() throws IOException, InterruptedException {
        install();
        try (ShellCommand broker =
                ShellCommand.start(directory, Map.of(), epona, "run", "--config", "broker/epona.properties")) {
            broker.awaitReady();

            run("perf run --url --topic --json out/topic.json" + SHORT);
            run("perf latency --url --rate 100 --rounds 1 --out out" + SHORT);
            run("perf idioms --url --rows forward-xa,topic-selectors --peers none --broker-warmup 0 --rounds 1"
                    + " --json out/idioms.json" + SHORT);
            run("perf run --url --user= --property userName=tester --property \"password=$EPONA_PASSWORD\""
                    + " --json out/property.json" + SHORT);
            assertEquals(List.of(), destinations());

            try (ShellCommand interrupted = start("perf run --url --backlog --rate 100 --warmup 0 --duration 600")) {
                assertTrue(ConditionPoller.await(
                        () -> !assertDoesNotThrow(this::destinations).isEmpty(), 60_000));
                interrupted.terminate();
            }
            assertEquals(List.of(), destinations());
            assertEquals(0, broker.terminate());
        }
        try (Stream<Path> files = Files.list(directory.resolve("out"))) {
            for (Path file : files.toList()) {
                assertFalse(Files.readString(file).contains("battery"), file::toString);
            }
        }
    }

    private void install() throws IOException, InterruptedException {
        ShellCommand.run(directory, "tar", "xzf", System.getProperty("epona.archive"), "--strip-components=1");
        ReleaseFiles.preventTraining(directory);
        epona = directory.resolve("bin/epona").toString();
        ShellCommand.run(directory, epona, "init", "broker", "--port", Integer.toString(Ports.nextRange(3)));
        Files.writeString(directory.resolve("password.txt"), PASSWORD + "\n");
        ShellCommand.run(
                directory,
                "sh",
                "-c",
                "\"$0\" users add tester --roles tester --file broker/users.txt --password-file password.txt",
                epona);
        Files.writeString(
                directory.resolve("broker/rights.txt"),
                "allow tester send,receive,create,administer queue://perf.# topic://perf.#\n");
    }

    private List<String> destinations() throws IOException, InterruptedException {
        return ShellCommand.run(directory, "sh", "-c", ". broker/admin.env && \"$0\" destinations list", epona).stream()
                .filter(line -> line.contains("perf"))
                .toList();
    }

    private ShellCommand start(String arguments) throws IOException {
        String login = ". broker/admin.env && export EPONA_USER=tester EPONA_PASSWORD='" + PASSWORD + "'";
        return ShellCommand.start(directory, Map.of(), "sh", "-c", login + " && exec \"$0\" " + arguments, epona);
    }

    private void run(String arguments) throws IOException, InterruptedException {
        try (ShellCommand command = start(arguments)) {
            // Whether a busy machine sustains a fixed rate is a matter of time.
            assertTrue(List.of(0, 4).contains(command.exitCode()), () -> command.out() + " " + command.err());
        }
    }
}
