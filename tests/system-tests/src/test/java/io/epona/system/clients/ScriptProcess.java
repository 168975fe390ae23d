package io.epona.system.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A client program in another language. */
public final class ScriptProcess implements AutoCloseable {
    private static final long TIMEOUT_MS = 60_000;

    private final ChildProcess process;

    /** @param directory where it runs */
    public ScriptProcess(Path directory, List<String> command) throws IOException {
        process = ChildProcess.start(new ProcessBuilder(command).directory(directory.toFile()));
    }

    /** False also if the program is not installed. */
    public static boolean succeeds(Path directory, String... command) throws InterruptedException {
        try (ScriptProcess script = new ScriptProcess(directory, List.of(command))) {
            return script.awaitSuccess();
        } catch (IOException _) {
            return false;
        }
    }

    private boolean awaitSuccess() throws InterruptedException {
        return process.awaitExit(TIMEOUT_MS).orElse(-1) == 0;
    }

    /** Waits for a successful exit, and returns the standard output. */
    public List<String> awaitOutput() throws IOException, InterruptedException {
        boolean hasSucceeded = awaitSuccess();
        List<String> lines = process.out().lines();
        assertTrue(
                hasSucceeded,
                "script failed: stdout=" + lines + " stderr=" + process.err().text());
        return lines;
    }

    @Override
    public void close() {
        process.close();
    }
}
