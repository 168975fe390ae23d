package io.epona.demo.appserver;

import io.epona.demo.ConditionPoller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The process of an application server, which a script starts. Confined to one thread but for {@link #kill}. */
final class ApplicationServerProcess {
    private static final long STEP_LIMIT_MS = 180_000;
    private static final int COMPLAINT_LIMIT = 40;
    private static final int LINE_LIMIT = 500;
    private static final Pattern COMPLAINT =
            Pattern.compile(" (ERROR|WARN) |^\\[(ERROR|WARNING) *\\]|\\|(SEVERE|WARNING)\\||^Caused by");

    private final Path directory;
    private final List<Path> logs = new ArrayList<>();
    private volatile Process process;

    /** @param directory for its output */
    ApplicationServerProcess(Path directory) {
        this.directory = directory;
    }

    /** Runs a command to its end and returns what it has printed. */
    static String run(ProcessBuilder command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("epona-demo-", ".out");
        try {
            Process running = command.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            boolean hasEnded = running.waitFor(STEP_LIMIT_MS, TimeUnit.MILLISECONDS);
            String text = Files.readString(output, StandardCharsets.UTF_8);
            if (!hasEnded || running.exitValue() != 0) {
                killTree(running);
                throw new IOException("command failed: command=" + command.command() + " output=" + text);
            }
            return text;
        } finally {
            Files.delete(output);
        }
    }

    /**
     * Starts it and waits until it says that the application runs.
     *
     * @param isReady whether a line of its output says so
     */
    void start(ProcessBuilder command, Predicate<String> isReady) throws IOException, InterruptedException {
        Path log = directory.resolve("server-" + logs.size() + ".log");
        logs.add(log);
        Process started =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        process = started;
        ConditionPoller.await(() -> has(log, isReady) || !started.isAlive(), STEP_LIMIT_MS);
        if (!has(log, isReady)) {
            throw new IOException("application does not run: complaints=" + warnings());
        }
    }

    private static boolean has(Path log, Predicate<String> line) {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.UTF_8)) {
            return lines.anyMatch(line);
        } catch (IOException e) {
            throw new IllegalStateException("output not readable: log=" + log, e);
        }
    }

    /** How many warnings and errors it has written. */
    long warningCount() throws IOException {
        long count = 0;
        for (Path log : logs) {
            try (Stream<String> lines = Files.lines(log, StandardCharsets.UTF_8)) {
                count += lines.filter(ApplicationServerProcess::isComplaint).count();
            }
        }
        return count;
    }

    private static boolean isComplaint(String line) {
        return COMPLAINT.matcher(line).find();
    }

    /** Its warnings and errors, truncated. */
    List<String> warnings() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path log : logs) {
            try (Stream<String> lines = Files.lines(log, StandardCharsets.UTF_8)) {
                lines.filter(ApplicationServerProcess::isComplaint)
                        .limit(COMPLAINT_LIMIT)
                        .map(line -> line.substring(0, Math.min(line.length(), LINE_LIMIT)))
                        .forEach(found::add);
            }
        }
        return found;
    }

    /** Waits for it to end by itself, and returns whether it has. */
    boolean awaitEnd() throws InterruptedException {
        return ConditionPoller.await(() -> !process.isAlive(), STEP_LIMIT_MS);
    }

    /** Kills it with SIGKILL. */
    void kill() throws InterruptedException {
        Process killed = process;
        if (killed != null) {
            killTree(killed);
        }
    }

    /** The script's process has the server as its child. */
    private static void killTree(Process script) throws InterruptedException {
        List<ProcessHandle> children = script.descendants().toList();
        children.forEach(ProcessHandle::destroyForcibly);
        script.destroyForcibly();
        ConditionPoller.expect(
                "serverExit",
                () -> !script.isAlive() && children.stream().noneMatch(ProcessHandle::isAlive),
                STEP_LIMIT_MS);
    }
}
