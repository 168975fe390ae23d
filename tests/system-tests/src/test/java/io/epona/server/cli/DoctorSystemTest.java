package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code epona doctor} on a broker's environment. The tests do not judge the machine that they run on. */
@Extended
class DoctorSystemTest {
    @TempDir
    private Path directory;

    private static Map<Path, String> state(Path data) throws IOException {
        Map<Path, String> state = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                state.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return state;
    }

    private static String line(CliResult doctor, String start) {
        return doctor.out().stream()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow(() -> new AssertionError(start + " is not in " + doctor.out() + doctor.err()));
    }

    @Test
    void shouldCheckARunningBrokerAndItsFiles() throws Exception {
        Path data = directory.resolve("data");
        try (CliProcess broker = CliProcess.start("run", "--data", data.toString(), "--port", "0")) {
            String uri = broker.awaitReady();
            CliResult.run("one\ntwo\n", "send", "queue://orders", "--url", uri);

            CliResult beside = CliResult.run("", "doctor", "--data", data.toString());

            assertTrue(line(beside, "brokerPid ").endsWith(" " + broker.pid()), beside.out()::toString);
            assertTrue(line(beside, "journalMessages ").endsWith(" 2"), beside.out()::toString);
            assertFalse(beside.out().stream().anyMatch(line -> line.matches("! (port|journal|settings) .*")));
            broker.terminate();
        }
        Map<Path, String> before = state(data);

        CliResult afterwards = CliResult.run("", "doctor", "--data", data.toString(), "--json");

        JsonCheck.assertObjects(1, afterwards.out());
        assertFalse(afterwards.out().getFirst().contains("brokerPid"), afterwards.out()::toString);
        assertTrue(afterwards.out().getFirst().contains("\"syncNs\":"), afterwards.out()::toString);
        assertEquals(before, state(data));
    }

    @Test
    void shouldFindAUsersFileWithoutUsers() throws Exception {
        Path users = Files.createFile(directory.resolve("users.txt"));
        Path settings = Files.write(
                directory.resolve("epona.properties"),
                List.of("data=" + directory.resolve("data"), "port=0", "users=" + users));

        CliResult doctor = CliResult.run("", "doctor", "--config", settings.toString());

        assertEquals(CliExitCode.INCOMPLETE, doctor.exitCode());
        assertTrue(line(doctor, "! users file has no users").contains(users.toString()));
    }

    @Test
    void shouldFindGatewayPortsThatAreTaken() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = other.getLocalPort();
            Path settings = Files.write(
                    directory.resolve("epona.properties"),
                    List.of("memory=true", "port=0", "amqp.port=" + port, "stomp.port=" + port));

            CliResult doctor = CliResult.run("", "doctor", "--config", settings.toString());

            assertTrue(line(doctor, "! settings ").contains("amqp.port=" + port + " stomp.port=" + port));
            assertEquals(
                    2,
                    doctor.out().stream()
                            .filter(line -> line.matches("! port .* (amqp|stomp).port=" + port + " .*"))
                            .count(),
                    doctor.out()::toString);
        }
    }

    @Test
    void shouldSuggestARemedyForEachProblem() throws Exception {
        Path journal = Files.createDirectories(directory.resolve("data/journal"));
        Files.write(journal.resolve("00000000000000000000.epj"), new byte[4096]);
        Path certificate = Files.writeString(directory.resolve("broker.pem"), "nothing");
        Path settings = directory.resolve("epona.properties");
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Files.write(
                    settings,
                    List.of(
                            "data=" + directory.resolve("data"),
                            "port=" + other.getLocalPort(),
                            "users=" + directory.resolve("nobody.txt"),
                            "tls.certificate=" + certificate));

            CliResult doctor = CliResult.run("", "doctor", "--config", settings.toString());

            assertEquals(CliExitCode.INCOMPLETE, doctor.exitCode());
            assertTrue(line(doctor, "! port ").contains("port=" + other.getLocalPort()));
            assertTrue(line(doctor, "! users ").contains("nobody.txt"));
            assertTrue(line(doctor, "! certificate ").contains(certificate.toString()));
            assertTrue(line(doctor, "! journal ").contains("epona journal verify"));
        }
        Files.writeString(settings, "prot=1\n");
        CliResult misspelt = CliResult.run("", "doctor", "--config", settings.toString());
        assertEquals(CliExitCode.INCOMPLETE, misspelt.exitCode());
        assertTrue(line(misspelt, "! settings ").contains("nearest=port"), misspelt.out()::toString);
    }

    @Test
    void shouldLeadWithAVerdictAndUseHumanUnitsOnATerminal(@TempDir Path base) throws Exception {
        Path settings = Files.writeString(base.resolve("settings"), "baseDirectory=.\nport=0\nusers=missing\n");

        CliResult doctor = CliResult.onTerminal("doctor", "--config", settings.toString());

        assertLinesMatch(
                List.of("Needs attention: .*", ">> >>", "disk free +[\\d.]+ .iB", "fsync latency +[\\d.]+ ms", ">> >>"),
                doctor.out());
    }
}
