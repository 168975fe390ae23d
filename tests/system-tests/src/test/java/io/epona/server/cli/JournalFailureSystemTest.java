package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Removes a broker's files while it runs: it must stop, and must not report success to any client. */
@Extended
class JournalFailureSystemTest {
    /** More than a segment holds, so that the journal needs another file. */
    private static final String COUNT = "700";

    private static final String SIZE = "100000";

    @TempDir
    private Path directory;

    @Test
    void shouldExitWithAClearLastLineAndConfirmNothingMore() throws IOException, InterruptedException {
        Path data = directory.resolve("data");
        try (CliProcess broker = CliProcess.start("run", "--data", data.toString(), "--port", "0")) {
            String url = broker.awaitReady() + "?resumeTimeoutMs=500";
            // One atomic move, because the broker creates and renames files concurrently.
            Files.move(data, directory.resolve("elsewhere"));

            CliProcess send =
                    CliProcess.run("", "send", "queue://orders", "--url", url, "--count", COUNT, "--size", SIZE);

            assertEquals(CliExitCode.FAILED, send.exitCode(), send.err()::toString);
            assertTrue(last(send.err()).startsWith("epona: not confirmed: lines="), send.err()::toString);
            assertEquals(CliExitCode.FAILED, broker.exitCode());
            assertTrue(last(broker.err()).startsWith("epona: broker failed and has stopped: "), broker.err()::toString);
        }
    }

    private static String last(List<String> lines) {
        return lines.getLast();
    }
}
