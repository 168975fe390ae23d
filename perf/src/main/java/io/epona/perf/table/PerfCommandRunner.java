package io.epona.perf.table;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Runs one harness command for the benchmark table. */
@FunctionalInterface
interface PerfCommandRunner {
    /**
     * Runs the command and waits for it to finish.
     *
     * @param arguments the command and its arguments
     * @param json the result file, which {@code series} does not write; the output goes to a log next to it
     * @param onStarted receives the child process, if there is one
     * @return the figures, or the reason for the failure
     */
    MeasuredFigures run(List<String> arguments, Path json, Consumer<ProcessHandle> onStarted)
            throws IOException, InterruptedException;
}
