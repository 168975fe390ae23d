package io.epona.system.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A client program in another language. */
public final class ScriptProcess implements AutoCloseable {
    private static final long TIMEOUT_S = 60;

    private final Path out;
    private final Path err;
    private final Process process;

    /** @param directory where it runs, and where its output is kept */
    public ScriptProcess(Path directory, List<String> command) throws IOException {
        out = Files.createTempFile(directory, "script", ".out");
        err = Files.createTempFile(directory, "script", ".err");
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
    }

    /** False also if the program is not installed. */
    public static boolean succeeds(Path directory, String... command) throws InterruptedException {
        try (ScriptProcess script = new ScriptProcess(directory, List.of(command))) {
            return script.awaitSuccess();
        } catch (IOException e) {
            return false;
        }
    }

    private boolean awaitSuccess() throws InterruptedException {
        return process.waitFor(TIMEOUT_S, TimeUnit.SECONDS) && process.exitValue() == 0;
    }

    /** Waits for a successful exit, and returns the standard output. */
    public List<String> awaitOutput() throws IOException, InterruptedException {
        boolean hasSucceeded = awaitSuccess();
        List<String> lines = Files.readAllLines(out);
        assertTrue(hasSucceeded, "script failed: stdout=" + lines + " stderr=" + Files.readString(err));
        return lines;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
