package io.epona.perf.table;

import io.epona.harness.ChildProcess;
import io.epona.harness.Jdk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs each command in a new JVM with this JVM's options, and logs its output next to the result file. A graceful
 * shutdown of this JVM stops the children too. Thread-safe.
 */
final class ForkingPerfCommandRunner implements PerfCommandRunner {
    private static final long LIMIT_MINUTES = 120;

    private final String mainClass;
    private final Set<ChildProcess> running = ConcurrentHashMap.newKeySet();

    ForkingPerfCommandRunner(String mainClass) {
        this.mainClass = mainClass;
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> running.forEach(ChildProcess::sendTerminate), "perf-runs-end"));
    }

    @Override
    public MeasuredFigures run(List<String> arguments, Path json, Consumer<ProcessHandle> onStarted)
            throws IOException, InterruptedException {
        Files.deleteIfExists(json);
        Path log = Path.of(json.toString().replaceFirst("\\.json$", "") + ".log");
        Files.deleteIfExists(log);
        List<String> command =
                Jdk.javaCommand(ManagementFactory.getRuntimeMXBean().getInputArguments(), mainClass, arguments);
        if (!arguments.getFirst().equals(SeriesBenchmark.COMMAND)) {
            command.addAll(List.of("--json", json.toString()));
        }
        ChildProcess process = ChildProcess.start(new ProcessBuilder(command), log);
        running.add(process);
        try {
            onStarted.accept(process.handle());
            if (process.awaitExit(TimeUnit.MINUTES.toMillis(LIMIT_MINUTES)).isEmpty()) {
                return MeasuredFigures.failed("TIMED OUT");
            }
        } finally {
            process.sendTerminate();
            running.remove(process);
        }
        return MeasuredFigures.read(
                arguments.getFirst(), json, "FAILED: " + lastLine(process.out().lines()));
    }

    private static String lastLine(List<String> lines) {
        return lines.isEmpty() ? "no output" : lines.getLast();
    }
}
