package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.testing.production.LoopbackTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New data is closed to other users, and {@code epona doctor} warns of data that is not. */
class FileModesTest {
    @TempDir
    private Path directory;

    private static void runBroker(Path data) throws Exception {
        EponaBroker.builder()
                .dataDirectory(data)
                .journal(journal -> journal.segmentLength(4 << 20))
                .port(0)
                .start()
                .close();
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private static Path chmod(Path path, String mode) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    private static void assertPrivate(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                boolean isLock = path.endsWith("journal.lock") || path.endsWith("journal.pid");
                assertTrue(isLock || mode(path).matches("rw....---"), path + " " + mode(path));
            }
        }
    }

    private static CliResult doctor(Path data) throws Exception {
        return CliResult.run("", "doctor", "--quick", "--data", data.toString());
    }

    private Path openJournal() throws IOException {
        Path journal = chmod(Files.createDirectories(directory.resolve("data/journal")), "rwxr-xr-x");
        chmod(Files.createFile(journal.resolve("0000000000000000.epj")), "rw-r--r--");
        chmod(journal.getParent(), "rwxr-xr-x");
        return journal;
    }

    @Test
    void shouldCreateADataDirectoryAndItsRepairedCopyPrivate() throws Exception {
        Path data = directory.resolve("data");
        Path repaired = directory.resolve("repaired");

        runBroker(data);
        CliResult repair = CliResult.run("", "journal", "repair", data.toString(), "--to", repaired.toString());

        assertEquals(0, repair.exitCode(), repair.err()::toString);
        assertPrivate(data);
        assertPrivate(repaired);
    }

    @Test
    void shouldLeaveAnExistingDirectoryAsItIs() throws Exception {
        chmod(directory, "rwxrwxr-x");

        runBroker(directory);

        assertEquals("rwxrwxr-x", mode(directory));
        assertPrivate(directory.resolve("journal"));
        assertEquals(List.of(), doctor(directory).err());
    }

    @Test
    void shouldWarnWithoutAFindingUntilTheRemedyIsApplied() throws Exception {
        Path data = openJournal().getParent();

        CliResult open = doctor(data);
        CliResult json = CliResult.run("", "doctor", "--quick", "--json", "--data", data.toString());
        chmod(data, "rwxr-x---");

        assertTrue(open.err()
                .getFirst()
                .startsWith("warning: data is world-readable: directory=" + data + "; chmod o-rwx "));
        assertFalse(open.out().toString().contains("world-readable"));
        assertEquals(open.out().stream().noneMatch(line -> line.startsWith("! ")), open.exitCode() == 0);
        assertTrue(json.out().getFirst().contains("\"warnings\":[{\"subject\":\"data\""), json.out()::toString);
        assertEquals(List.of(), doctor(data).err());
    }

    @Test
    void shouldWarnOfAPrivateKeyThatEveryUserCanRead() throws Exception {
        Path key = chmod(Files.copy(LoopbackTls.certificateAndKey(), directory.resolve("my key.pem")), "rw-r--r--");
        Path config = Files.writeString(directory.resolve("epona.properties"), "tls.certificate=" + key);

        CliResult run =
                CliResult.run("", "doctor", "--quick", "--config", config.toString(), "--data", directory.toString());

        assertTrue(run.err().toString().contains("chmod o-r '" + key + "'"), run::toString);
    }

    @Test
    void shouldWarnOfAnOpenJournalThatAPrivateDirectoryLinksTo() throws Exception {
        Path data = chmod(Files.createDirectory(directory.resolve("my data")), "rwx------");
        Path link = Files.createSymbolicLink(data.resolve("journal"), openJournal());

        assertTrue(doctor(data).err().getFirst().endsWith("chmod o-rwx '" + link + "'"));
    }
}
