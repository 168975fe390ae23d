package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.segment.SegmentHeader;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CommandFailedException;
import io.epona.testing.FailingStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NewJournalGuardTest {
    @TempDir
    private Path directory;

    private void createJournal(String data) throws IOException {
        Path journal = Files.createDirectories(directory.resolve(data).resolve("journal"));
        Files.createFile(journal.resolve(SegmentHeader.fileName(0)));
    }

    /** @param data null for the default */
    private ServerConfiguration settings(String data) throws ConfigException {
        return ServerConfiguration.defaults().override(ConfigKey.DATA, data).resolvePathsAgainst(directory);
    }

    private static String refusal(ServerConfiguration settings) {
        return assertThrows(CommandFailedException.class, () -> NewJournalGuard.check(settings))
                .getMessage();
    }

    private static void assertStarts(ServerConfiguration settings) {
        assertDoesNotThrow(() -> NewJournalGuard.check(settings));
    }

    @Test
    void shouldRefuseIfTheJournalCannotBeExamined() throws Exception {
        createJournal("data");
        FailingStat failure = new FailingStat(directory.resolve("data/journal"), directory);

        try (failure) {
            assertTrue(refusal(settings("data")).startsWith("data directory cannot be examined: "));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'',",
        "a, a/b",
        "a, a/journal/../b",
        "a/epona-data, a",
        "epona-data.old,",
        "epona-data.old, epona-data",
        "data.2026-12-26, data",
        "data_bak2, data",
        "data-20261226, data",
        "data~, data",
        "restored,",
        "epona-data, Epona_Data"
    })
    void shouldRefuseNearAJournalUntilTheOperatorCreatesTheDirectory(String existing, String data) throws Exception {
        createJournal(existing);
        ServerConfiguration settings = settings(data);

        assertTrue(refusal(settings).contains("found=" + directory.resolve(existing) + " "));

        Files.createDirectories(Path.of(settings.text(ConfigKey.DATA), "journal"));
        assertStarts(settings);
    }

    @Test
    void shouldRefuseTheJournalItselfAsADataDirectory() throws Exception {
        createJournal("a");

        assertTrue(refusal(settings("a/journal")).contains("found=" + directory.resolve("a") + " "));
    }

    @ParameterizedTest
    @CsvSource({
        "a, b",
        "node-1, node-2",
        "node-1-1, node-11",
        "data-2, data",
        "data-orders, data",
        "data.old, data.new",
        "epona-data, other",
        "other, epona-data",
        "a/old, a",
        "a, a/b/c"
    })
    void shouldStartBesideAnotherBrokerInADirectoryThatWasNamed(String existing, String data) throws Exception {
        createJournal(existing);

        assertStarts(settings(data));
    }

    @Test
    void shouldLetANodeResyncAfterItsDirectoryWasMovedAsideButNotBelowARestoredJournal() throws Exception {
        ServerConfiguration node = settings(null).override(ConfigKey.CLUSTER_MEMBERS, "a:1,b:1,c:1");
        createJournal("epona-data.old");
        assertStarts(node);

        createJournal("");
        assertTrue(refusal(node).contains("found=" + directory + " "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"/volume\"",
                "'volume",
                "~epona/data",
                "$HOME/data",
                "$volume/data",
                "${DATA}",
                "$(DATA)",
                "%APPDATA%/epona",
                "C:/epona",
                "C:\\epona",
                ".\\data",
                "data\r",
                "data ",
                "data;",
                "=/data",
                "data # SSD",
                "data #2nd disk",
                "{{ .Values.data }}"
            })
    void shouldRefuseAMisreadPathUnlessItExists(String data) throws Exception {
        assertTrue(refusal(settings(data)).contains("the path looks misread"));
        assertFalse(Files.exists(directory.resolve(data)));

        Files.createDirectories(directory.resolve(data));
        assertStarts(settings(data));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"my data", "o'brien", "disk #1", "PROGRA~1/data", "2026-12-26T03:00", "st\u00e4lle", "100%"})
    void shouldAcceptUnusualNames(String data) throws Exception {
        assertStarts(settings(data));
    }

    @Test
    void shouldNotCheckAnExistingJournalOrABrokerInMemory() throws Exception {
        createJournal("");
        assertStarts(settings(null).override(ConfigKey.MEMORY, true));

        createJournal("epona-data");
        assertStarts(settings(null));
    }
}
