package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import io.epona.testing.production.SmallDisk;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An offline import that fills its disk counts what it has stored, and can be resumed without a gap or a repeat. */
@Full
class FullDiskImportSystemTest {
    private static final int COUNT = 1_500;
    private static final long DISK_SIZE = 150L * 1024 * 1024;

    @TempDir
    private Path directory;

    @Test
    void shouldStopBetweenTwoMessagesAndResume() throws Exception {
        String file = writeExport().toString();
        String data = directory.resolve("disk/data").toString();
        String summary;
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), DISK_SIZE)) {
            assumeFalse(disk.commandPrefix().isEmpty(), "needs a small disk");
            try (CliProcess process =
                    CliProcess.startOn(disk, List.of("-Xmx128m"), "journal", "import", data, "--file", file)) {
                assertEquals(1, process.exitCode(), process.err()::toString);
                summary = process.out().toString();
            }
        }

        Matcher stopped =
                Pattern.compile("imported=(\\d+) .* line=(\\d+) .*disk is full").matcher(summary);
        assertTrue(stopped.find(), summary);
        assertStored(stopped.group(1), data);
        assertEquals(
                0, CliResult.exitCodeOf("journal", "import", data, "--file", file, "--from-line", stopped.group(2)));
        assertStored("" + COUNT, data);
    }

    private Path writeExport() throws Exception {
        Path file = directory.resolve("export.jsonl");
        String body = "x".repeat(100_000);
        try (Writer out = Files.newBufferedWriter(file)) {
            out.write("{\"epona\":\"messages\",\"version\":1}\n");
            for (int i = 0; i < COUNT; i++) {
                out.write("{\"destination\":\"queue://orders\",\"bodyKind\":\"text\",\"body\":\"" + body + "\"}\n");
            }
        }
        return file;
    }

    private static void assertStored(String count, String data) {
        CliResult stats = CliResult.run("", "journal", "stats", data, "--json");
        assertTrue(stats.out().toString().contains("\"liveMessages\":" + count + ","), stats::toString);
    }
}
