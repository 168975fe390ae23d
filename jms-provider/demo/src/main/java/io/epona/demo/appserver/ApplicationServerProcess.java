package io.epona.demo.appserver;

import io.epona.harness.ChildProcess;
import io.epona.harness.CommandResult;
import io.epona.protocol.WaitTimeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The process of an application server, which a script starts. Confined to one thread but for {@link #kill}. */
final class ApplicationServerProcess {
    private static final long STEP_LIMIT_MS = 180_000;
    private static final int COMPLAINT_LIMIT = 40;
    private static final int LINE_LIMIT = 500;
    private static final Pattern COMPLAINT = Pattern.compile(" (ERROR|WARN) |^Caused by");

    private final Path directory;
    private final List<Path> logs = new ArrayList<>();
    private volatile ChildProcess process;

    /** @param directory for its output */
    ApplicationServerProcess(Path directory) {
        this.directory = directory;
    }

    /** Runs a command to its end and returns what it has printed. */
    static String run(ProcessBuilder command) throws IOException, InterruptedException {
        return CommandResult.run(command).requireSuccess();
    }

    /**
     * Starts it and waits until it says that the application runs.
     *
     * @param isReady whether a line of its output says so
     */
    void start(ProcessBuilder command, Predicate<String> isReady) throws IOException, InterruptedException {
        Path log = directory.resolve("server-" + logs.size() + ".log");
        logs.add(log);
        process = ChildProcess.start(command, log);
        if (process.out().awaitLine(isReady, STEP_LIMIT_MS).isEmpty()) {
            throw new IOException("application does not run: complaints=" + warnings());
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

    /** Kills the script and the server with SIGKILL. */
    void kill() {
        ChildProcess killed = process;
        if (killed != null && !killed.killTree(STEP_LIMIT_MS)) {
            WaitTimeouts.warn("serverExit", STEP_LIMIT_MS);
        }
    }
}
