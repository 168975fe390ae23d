package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.journal.JournalFailedException;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.server.shell.CommandErrorReporter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file error names the path and the operation. */
class FileErrorsTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void createFiles() throws IOException {
        Files.createDirectory(directory.resolve("folder"));
        Files.writeString(directory.resolve("plain"), "correct horse");
    }

    /** A word that starts with @ is a path in the test's directory. */
    @ParameterizedTest
    @CsvSource({
        "journal import @data --file @missing, read, missing",
        "journal export @folder --file @missing/out, open, missing/out",
        "backup @plain/backup --url epona://127.0.0.1:1, create directory, plain",
        "definitions apply @folder --url epona://127.0.0.1:1, read, folder",
        "users add ops --file @users --password-file @folder, read, folder",
        "users add ops --file @users --password-file @missing, read, missing",
        "users list --file @folder, read, folder",
    })
    void shouldNameThemInACommand(String command, String operation, String path) {
        CliResult run = CliResult.run(
                "",
                Stream.of(command.split(" "))
                        .map(word -> word.startsWith("@")
                                ? directory.resolve(word.substring(1)).toString()
                                : word)
                        .toArray(String[]::new));

        assertNotEquals(0, run.exitCode());
        assertNames(operation, path, String.join("\n", run.err()));
    }

    /** A restore checks its source first, so this needs a real backup. */
    @Test
    void shouldNameThemInARestore() throws Exception {
        String backup = directory.resolve("backup").toString();
        try (EponaBroker broker = EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .port(0)
                .start()) {
            assertEquals(
                    0,
                    CliResult.run("", "backup", backup, "--url", broker.uri()).exitCode());
        }

        shouldNameThemInACommand("restore @backup --data @plain/data", "create directory", "plain");
    }

    private void assertNames(String operation, String path, String error) {
        assertTrue(error.contains("cannot " + operation + ": file=" + directory.resolve(path)), error);
        assertFalse(error.contains("Exception"), error);
    }

    @Test
    void shouldNameThemWhenABrokerCannotStart() throws IOException {
        Files.createDirectories(directory.resolve("data/journal/journal.lock"));

        BrokerStartException refused = assertThrows(
                BrokerStartException.class,
                () -> EponaBroker.builder()
                        .dataDirectory(directory.resolve("data"))
                        .port(0)
                        .start());

        assertNames("open", "data/journal/journal.lock", refused.getMessage());
    }

    @Test
    void shouldNameThemOnceWhenTheDiskIsFull() throws IOException {
        Path device = Path.of("/dev/full");
        assumeTrue(Files.isWritable(device), "needs /dev/full");
        Path segment = Files.createSymbolicLink(directory.resolve("segment"), device);

        try (DiskFile file = new FileSystemDirectory(directory).open("segment")) {
            IOException full = assertThrows(IOException.class, () -> file.write(0, ByteBuffer.allocate(1)));
            Exception failure = new JournalFailedException("journal has failed", full);

            assertTrue(full.getMessage().startsWith("cannot write: file=" + segment + " cause="), full::getMessage);
            assertEquals("journal has failed cause=" + full.getMessage(), CommandErrorReporter.cause(failure));
            assertEquals(CommandErrorReporter.cause(failure), CommandErrorReporter.rootCause(failure));
        }
    }
}
