package io.epona.system.release;

import static io.epona.system.release.ReleasedData.assertSucceeds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data directories and export files of past builds open whole. */
@Extended
class ReleasedDataTest {
    private static final String FIRST = "315fe54-single";
    private static final String SECOND = "7c3f67c2-single";
    private static final String THIRD = "6b6f2173-single";
    private static final String FOURTH = "ca7401f4-single";
    private static final String FIFTH = "a9438020-single";
    private static final String SIXTH = "454e9b0d-single";
    private static final String SEVENTH = "0088d3ff-single";
    private static final String EIGHTH = "ec3e590a-single";

    @TempDir
    private Path directory;

    private static EponaBroker start(Path data) throws BrokerStartException {
        return EponaBroker.builder()
                .dataDirectory(data)
                .port(0)
                .resumeGraceMs(0)
                .start();
    }

    @ParameterizedTest
    @ValueSource(strings = {FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH})
    void shouldOpenFromTheCheckpoint(String release) throws Exception {
        ReleasedData.unpack(release, directory);
        assertSucceeds("journal", "verify", directory.toString());

        try (EponaBroker broker = start(directory)) {
            new ReleasedData(broker.uri()).assertWhole();
        }

        assertSucceeds("journal", "verify", directory.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH})
    void shouldOpenFromTheLogAlone(String release) throws Exception {
        ReleasedData.unpack(release, directory);
        Files.delete(directory.resolve("journal/checkpoint.epc"));

        try (EponaBroker broker = start(directory)) {
            new ReleasedData(broker.uri()).assertWhole();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH})
    void shouldKeepSchedulesIndexesAndHistory(String release) throws Exception {
        ReleasedData.unpack(release, directory);

        ReleasedData.assertGoesOn(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH})
    void shouldExportEverythingFromTheDirectory(String release) throws Exception {
        ReleasedData.unpack(release, directory);
        Path imported = directory.resolve("imported");

        CliResult export = CliResult.run("", "journal", "export", directory.toString());
        CliResult result = CliResult.run(String.join("\n", export.out()), "journal", "import", imported.toString());

        assertEquals(0, export.exitCode(), export.err()::toString);
        assertEquals(0, result.exitCode(), result::toString);
        try (EponaBroker broker = start(imported)) {
            new ReleasedData(broker.uri()).assertWhole();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH})
    void shouldImportTheExport(String release) throws Exception {
        ReleasedData.unpack(release, directory);
        Path imported = directory.resolve("imported");

        assertSucceeds(
                "journal",
                "import",
                imported.toString(),
                "--file",
                directory.resolve("export.jsonl").toString());

        try (EponaBroker broker = start(imported)) {
            new ReleasedData(broker.uri()).assertMessages();
        }
    }
}
