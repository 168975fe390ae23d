package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.server.shell.CliExitCode;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Full;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts brokers as processes, as users do, and tests their shutdown and their startup errors. */
@Full
class RunSystemTest {
    @TempDir
    private Path directory;

    @Test
    void shouldRefuseADataDirectoryWithoutTheConfigurationFileBesideIt(@TempDir Path setup) throws Exception {
        Path file = Files.writeString(setup.resolve("epona.properties"), "users=users.txt");
        Path data = setup.resolve("data");

        CliProcess refused = CliProcess.run("", "run", "--data", data.toString(), "--port", "0");

        assertEquals(CliExitCode.START_REFUSED, refused.exitCode(), refused.err()::toString);
        assertTrue(refused.err().toString().contains("file=" + file), refused.err()::toString);
        assertFalse(Files.exists(data));
    }

    @Test
    void shouldExitWithThreeIfANodeCannotReadItsUsers(@TempDir Path data) throws Exception {
        int port = Ports.nextRange(15);
        String members = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 5, port + 10);
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.add("--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED");
        options.add("--add-opens=java.base/java.util.zip=ALL-UNNAMED");
        try (CliProcess node = CliProcess.startJvm(
                options,
                EponaCli.class.getName(),
                "run",
                "--port=0",
                "--data=" + data,
                "--cluster-node=0",
                "--cluster-members=" + members,
                "--config=" + Files.writeString(data.resolve("trusting.conf"), "cluster.tls.required=false"),
                "--users=" + data.resolve("missing"))) {
            assertEquals(CliExitCode.START_REFUSED, node.exitCode(), node.err()::toString);
            assertTrue(node.err().toString().contains("users file cannot be read"), node.err()::toString);
            assertEquals(List.of(), node.out());
        }
    }

    @Test
    void shouldSurviveAReloadSignal() throws Exception {
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0")) {
            broker.awaitReady();
            CliProcess.run("", "send", "queue://q", "--count", "1", "--url", broker.awaitReady());
            broker.hangUp();
            broker.awaitLog("nothing to reload", 1);
            assertEquals(0, broker.terminate());
        }
    }

    @Test
    void shouldDeferAReloadSignalThatArrivesDuringStartup() throws Exception {
        Path config = pipe();
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0", "--config", config.toString())) {
            try (OutputStream settings = Files.newOutputStream(config)) {
                broker.hangUp();
                settings.write("http.port=-1\n".getBytes(StandardCharsets.UTF_8));
            }

            broker.awaitReady();
            broker.awaitLog("nothing to reload", 1);
            assertEquals(0, broker.terminate());
        }
    }

    @Test
    void shouldStopWithSuccessDuringStartup() throws Exception {
        Path config = pipe();
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0", "--config", config.toString());
                OutputStream settings = Files.newOutputStream(config)) {
            settings.write('#');

            assertEquals(0, broker.terminate());
            assertEquals(List.of("Epona stopped"), broker.out());
        }
    }

    /** Opening it waits for the broker to open it, too, and the broker's startup waits until it is closed. */
    private Path pipe() throws Exception {
        Path pipe = directory.resolve("epona.properties");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        return pipe;
    }

    @Test
    void shouldStartWithoutWhatOnlyTheFlightRecorderNeeds() throws Exception {
        Path log = directory.resolve("classes.txt");
        List<String> options = List.of("-Xlog:class+load:file=" + log);
        try (CliProcess broker = CliProcess.startJvm(
                options, EponaCli.class.getName(), "run", "--data", directory.toString(), "--port", "0")) {
            CliProcess.run("", "send", "queue://q", "--count", "1", "--url", broker.awaitReady());
            broker.terminate();
        }
        List<String> classes = Files.readAllLines(log);

        assertTrue(classes.stream().anyMatch(line -> line.contains(" io.epona.journal.SegmentJournal ")));
        assertEquals(
                List.of(),
                classes.stream()
                        .filter(line -> line.matches(".* io\\.epona\\.(?!shaded\\.)\\S+Event .*"))
                        .toList());
    }

    @Test
    void shouldStopGracefullyOnSigterm() throws IOException, InterruptedException {
        try (CliProcess broker = startBroker()) {
            broker.awaitReady();

            assertEquals(CliExitCode.OK, broker.terminate());

            assertEquals(
                    List.of("Epona stopped"),
                    broker.out().subList(1, broker.out().size()));
        }
    }

    @Test
    void shouldStopGracefullyOnInterrupt() throws IOException, InterruptedException {
        try (CliProcess broker = startBroker()) {
            broker.awaitReady();

            assertEquals(CliExitCode.OK, broker.interrupt());
        }
    }

    @Test
    void shouldStopWhenTheParentProcessExits() throws IOException, InterruptedException {
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0", "--until-stdin-ends")) {
            broker.awaitReady();
            broker.write("");

            assertEquals(CliExitCode.OK, broker.exitCode());
        }
    }

    @Test
    void shouldRejectALockedDirectoryAndNameTheOtherBroker() throws IOException, InterruptedException {
        try (CliProcess broker = startBroker()) {
            broker.awaitReady();

            CliProcess second = CliProcess.run("", "run", "--data", directory.toString(), "--port", "0");

            assertRefused(second, "pid=" + broker.pid());
        }
    }

    @Test
    void shouldStartOnADirectoryWhoseBrokerWasStopped() throws IOException, InterruptedException {
        try (CliProcess first = startBroker()) {
            first.awaitReady();
            first.terminate();
        }
        try (CliProcess second = startBroker()) {
            second.awaitReady();
        }
    }

    @Test
    void shouldRejectAPortThatIsInUse() throws IOException, InterruptedException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());

            CliProcess refused = CliProcess.run("", "run", "--data", directory.toString(), "--port", port);

            assertRefused(refused, "port=" + port);
        }
    }

    @Test
    void shouldRejectADirectoryThatCannotBeCreated() throws IOException, InterruptedException {
        Path file = Files.createFile(directory.resolve("file"));

        CliProcess refused = CliProcess.run("", "run", "--data", file.toString(), "--port", "0");

        assertRefused(refused, file.toString());
    }

    @Test
    void shouldRejectAnUnknownOptionAndSuggestTheNearest() throws IOException, InterruptedException {
        CliProcess refused = CliProcess.run("", "run", "--prot", "7667");

        assertEquals(CliExitCode.USAGE, refused.exitCode());
        assertEquals(
                List.of("epona run: unknown option: --prot; did you mean --port? (see epona run --help)"),
                refused.err());
    }

    @Test
    void shouldPrintItsVersionWithoutTheSnapshotSuffix() throws IOException, InterruptedException {
        CliProcess version = CliProcess.run("", "--version");

        assertEquals(CliExitCode.OK, version.exitCode());
        assertTrue(version.out().getFirst().matches("Epona \\d+\\.\\d+\\.\\d+ on Java \\d+"), version.out()::toString);
    }

    private CliProcess startBroker() throws IOException {
        return CliProcess.start("run", "--data", directory.toString(), "--port", "0");
    }

    /** The reason is the last line. Earlier lines may log the progress of startup. */
    private static void assertRefused(CliProcess refused, String detail) throws InterruptedException {
        assertEquals(CliExitCode.START_REFUSED, refused.exitCode());
        String last = refused.err().getLast();
        assertTrue(last.startsWith("epona: ") && last.contains(detail), last);
        assertEquals(
                1, refused.err().stream().filter(l -> !l.startsWith("time=")).count());
    }

    @Test
    void shouldTakeTheLogLevelFromTheEnvironmentAndStopQuietlyAfterHttpUse() throws Exception {
        try (CliProcess broker =
                CliProcess.startWithVariable("EPONA_LOG_LEVEL", "warn", "run", "--port", "0", "--memory")) {
            String ready = broker.awaitLineFrom("Epona ");
            URI metrics = URI.create(ready.substring(ready.indexOf("http://"))).resolve("/metrics");
            metrics.toURL().openStream().close();

            assertEquals(CliExitCode.OK, broker.terminate());

            String log = broker.err().toString();
            assertFalse(log.contains("level=info") || log.contains("connection lost"), log);
        }
    }
}
