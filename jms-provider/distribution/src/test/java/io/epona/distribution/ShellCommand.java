package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.harness.ChildProcess;
import io.epona.harness.ReadyLine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A command as a user types it, in a process of its own; what it writes goes to files. */
final class ShellCommand implements AutoCloseable {
    /** An installation includes the launcher's training runs. */
    private static final long LIMIT_MS = 240_000;

    private final ChildProcess process;

    private ShellCommand(ChildProcess process) {
        this.process = process;
    }

    /**
     * Starts it.
     *
     * @param directory where it runs, and where its output goes
     * @param variables that its environment has besides this JVM's own
     */
    static ShellCommand start(Path directory, Map<String, String> variables, String... words) throws IOException {
        Path out = Files.createTempFile(directory, "command", ".out");
        Path err = Files.createTempFile(directory, "command", ".err");
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        // The Java of the build, whichever is on the path.
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(variables);
        return new ShellCommand(ChildProcess.start(builder));
    }

    /** Runs one that has to succeed, and returns what it wrote. */
    static List<String> run(Path directory, String... words) throws IOException, InterruptedException {
        try (ShellCommand command = start(directory, Map.of(), words)) {
            assertEquals(0, command.exitCode(), () -> List.of(words) + " stderr=" + command.err());
            return command.out();
        }
    }

    /** Skips the test unless these programs are on the path. */
    static void assumeInstalled(String... programs) {
        for (String program : programs) {
            assumeTrue(
                    Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                            .anyMatch(directory -> Files.isExecutable(Path.of(directory, program))),
                    "no " + program + " on the PATH");
        }
    }

    String pid() {
        return Long.toString(process.pid());
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Writes lines to its standard input. */
    void write(List<String> lines) throws IOException {
        process.write(String.join("\n", lines) + "\n");
    }

    void closeInput() {
        process.closeInput();
    }

    /** Waits until a broker takes connections, and returns its URI. */
    String awaitReady() {
        return assertDoesNotThrow(() -> ReadyLine.await(process.out(), LIMIT_MS))
                .orElseThrow(() -> new AssertionError("broker did not start: " + err()))
                .uri();
    }

    int exitCode() throws InterruptedException {
        return process.awaitExit(LIMIT_MS).orElseThrow(() -> new AssertionError("still runs: stderr=" + err()));
    }

    /** Sends SIGTERM, and ends its input. */
    int terminate() throws InterruptedException {
        process.sendTerminate();
        process.closeInput();
        return exitCode();
    }

    List<String> out() {
        return process.out().lines();
    }

    List<String> err() {
        return process.err().lines();
    }

    @Override
    public void close() {
        process.kill();
    }
}
