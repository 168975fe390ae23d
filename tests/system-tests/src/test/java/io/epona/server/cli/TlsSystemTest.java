package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CliExitCode;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes certificates and speaks TLS with them, as the manual shows. */
@Full
class TlsSystemTest {
    private static final Path MANUAL = Path.of("../../docs/operations/tls.md");

    @TempDir
    private Path directory;

    @Test
    void shouldDoWhatTheManualShows() throws Exception {
        Path certificates = directory.resolve("certificates");
        CliResult made =
                CliResult.run("", "certificate", "create", "--client", "alice", "--directory", certificates.toString());
        assertEquals(CliExitCode.OK, made.exitCode(), made.err()::toString);
        String text = String.join("\n", made.out()).replace(directory + "/", "");
        assertTrue(Files.readString(MANUAL).contains("```\n" + text + "\n```"), text);
        for (String secret : List.of("authority.p12", "broker.pem", "alice.pem")) {
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(certificates.resolve(secret))));
        }

        List<String> settings =
                List.of("port=0", "memory=true", "host=localhost", made.out().get(1));
        Path configuration = Files.write(directory.resolve("epona.properties"), settings);
        try (CliProcess broker = CliProcess.start("run", "--config", configuration.toString())) {
            String options = made.out().get(3).substring(made.out().get(3).indexOf('?'));
            String url = broker.awaitReady() + options;
            assertTrue(url.startsWith("epona+tls://localhost:"), url);
            CliResult sent = CliResult.run("a secret\n", "send", "queue://orders", "--url", url);
            assertEquals(CliExitCode.OK, sent.exitCode(), sent.err()::toString);
            CliResult received = CliResult.run("", "receive", "queue://orders", "--url", url, "--count", "1");
            assertEquals(List.of("a secret"), received.out());
        }
    }

    @Test
    void shouldRefuseToStartWithFilesThatItCannotUse() throws Exception {
        Path file = Files.writeString(directory.resolve("broker.pem"), "not a certificate");
        List<String> settings = List.of("port=0", "memory=true", "tls.certificate=" + file);
        Path configuration = Files.write(directory.resolve("epona.properties"), settings);

        CliProcess refused = CliProcess.run("", "run", "--config", configuration.toString());

        assertEquals(CliExitCode.START_REFUSED, refused.exitCode());
        assertLinesMatch(
                List.of(
                        ".*configuration file is in effect.*",
                        "epona: file cannot be used for TLS: file=" + file
                                + " reason=neither PEM nor a PKCS #12 store"),
                refused.err());
    }

    @Test
    void shouldRejectInvalidNames() {
        String workDirectory = directory.toString();
        assertEquals(CliExitCode.USAGE, CliResult.exitCodeOf("certificate"));
        assertEquals(
                CliExitCode.USAGE,
                CliResult.exitCodeOf("certificate", "create", "--directory", workDirectory, "--client", "../x"));
        assertEquals(
                CliExitCode.USAGE,
                CliResult.exitCodeOf("certificate", "create", "--directory", workDirectory, "--client", "broker"));
        assertEquals(
                CliExitCode.USAGE,
                CliResult.exitCodeOf("certificate", "create", "--directory", workDirectory, "--host", "a,dns:b"));
        assertEquals(
                CliExitCode.USAGE,
                CliResult.exitCodeOf("certificate", "create", "--directory", workDirectory, "--days", "0"));
    }

    @Test
    void shouldPrintAUriWithTheFirstNameThatIsNotAWildcard() {
        CliResult create = CliResult.run(
                "", "certificate", "create", "--directory", directory.toString(), "--host", "*.x.y", "--host", "a.b");

        assertTrue(create.out().toString().contains("epona+tls://a.b:7667?"), create.out()::toString);
    }
}
