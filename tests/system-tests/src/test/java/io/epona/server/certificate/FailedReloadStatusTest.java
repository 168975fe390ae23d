package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.EponaBroker;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code epona status} shows a file that cannot be reloaded, until it is corrected. */
@Full
class FailedReloadStatusTest {
    @TempDir
    private Path directory;

    @Test
    void shouldShowAnInvalidUsersFile() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        String valid = Files.readString(users);
        Path password = Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD);
        try (EponaBroker broker =
                EponaBroker.builder().inMemory().port(0).users(users).start()) {
            String[] status = {"status", "--url", broker.uri(), "--user", "ops", "--password-file", "" + password};

            Files.writeString(users, valid + "half a\n");
            assertThrows(IllegalArgumentException.class, broker::reload);
            assertFinding(await(CliExitCode.INCOMPLETE, status), "invalid users file: file=" + users + " line=3");

            Files.writeString(users, valid);
            broker.reload();
            assertEquals(CliExitCode.OK, CliResult.exitCodeOf(status));
        }
    }

    /** No TLS client connects, so nothing else reads the changed file. */
    @Test
    void shouldShowAnInvalidCertificate() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        String valid = Files.readString(certificates.broker);
        try (EponaBroker broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .tls(certificates.tls(certificates.broker, ClientCertificates.NONE), 0)
                .start()) {
            Files.writeString(certificates.broker, "not a certificate");
            assertFinding(
                    await(CliExitCode.INCOMPLETE, "status", "--url", broker.uri()), "file=" + certificates.broker);

            Files.writeString(certificates.broker, valid);
            await(CliExitCode.OK, "status", "--url", broker.uri());
        }
    }

    @Test
    void shouldShowAnAuditLogThatCannotBeReopened() throws Exception {
        Path audit = directory.resolve("audit.log");
        Path config = Files.writeString(directory.resolve("epona.properties"), "audit=" + audit);
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0", "--config", config.toString())) {
            String url = broker.awaitReady();
            await(CliExitCode.OK, "status", "--url", url);
            Files.delete(audit);
            Files.createDirectory(audit);

            broker.hangUp();

            assertFinding(await(CliExitCode.INCOMPLETE, "status", "--url", url), "audit file cannot be written");
        }
    }

    @Test
    void shouldLogThatTheAuditLogHasNoSpace() throws Exception {
        assumeTrue(Files.isWritable(Path.of("/dev/full")), "no device that is always full");
        Path config = Files.writeString(directory.resolve("epona.properties"), "audit=/dev/full");
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0", "--config", config.toString())) {
            await(CliExitCode.OK, "destinations", "create", "queue://orders", "--url", broker.awaitReady());

            broker.awaitLog("audit file cannot be written", 1);
        }
    }

    private static void assertFinding(CliResult status, String text) {
        assertTrue(
                status.out().stream().anyMatch(line -> line.startsWith("! ") && line.contains(text)), status::toString);
    }

    private static CliResult await(int exitCode, String... command) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (true) {
            CliResult run = CliResult.run("", command);
            if (run.exitCode() == exitCode) {
                return run;
            }
            assertTrue(System.nanoTime() < deadlineNs, run::toString);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }
}
