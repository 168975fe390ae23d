package io.epona.perf.table;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
    private final Set<Process> running = ConcurrentHashMap.newKeySet();

    ForkingPerfCommandRunner(String mainClass) {
        this.mainClass = mainClass;
        Runtime.getRuntime().addShutdownHook(new Thread(() -> running.forEach(Process::destroy), "perf-runs-end"));
    }

    @Override
    public RunFigures run(List<String> arguments, Path json, Consumer<ProcessHandle> onStarted)
            throws IOException, InterruptedException {
        Files.deleteIfExists(json);
        File log = new File(json.toString().replaceFirst("\\.json$", "") + ".log");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        command.addAll(arguments);
        if (!arguments.get(0).equals(SeriesRun.COMMAND)) {
            command.addAll(List.of("--json", json.toString()));
        }
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log)
                .start();
        running.add(process);
        try {
            onStarted.accept(process.toHandle());
            if (!process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)) {
                return RunFigures.failed("TIMED OUT");
            }
        } finally {
            process.destroy();
            running.remove(process);
        }
        return RunFigures.read(arguments.get(0), json, "FAILED: " + lastLine(log));
    }

    private static String lastLine(File log) throws IOException {
        List<String> lines = new String(Files.readAllBytes(log.toPath()), StandardCharsets.UTF_8)
                .lines()
                .toList();
        return lines.isEmpty() ? "no output" : lines.get(lines.size() - 1);
    }
}
