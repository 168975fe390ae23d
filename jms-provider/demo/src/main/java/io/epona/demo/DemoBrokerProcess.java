package io.epona.demo;

import io.epona.harness.ChildProcess;
import io.epona.harness.Jdk;
import io.epona.harness.ReadyLine;
import io.epona.protocol.WaitTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A broker in a child process, started as {@code epona run} with this JVM's java and class path. It exits when this
 * process does, for whatever reason. Thread-safe.
 */
public final class DemoBrokerProcess implements AutoCloseable {
    private static final long START_LIMIT_MS = 60_000;
    private static final long END_LIMIT_MS = 30_000;
    private static final int OUTPUT_LIMIT = 200;

    private final ChildProcess process;
    private volatile ReadyLine ready;
    private volatile long readyAtNs;

    /**
     * How to start it.
     *
     * @param mainClass the class whose {@code run} command is the broker
     * @param directory its data directory
     * @param port its port; 0: any free one
     * @param options further options of the command
     * @param flags further options of the JVM, which override those of this one
     */
    public record Launch(String mainClass, Path directory, int port, List<String> options, List<String> flags) {
        public Launch(String mainClass, Path directory, int port, List<String> options) {
            this(mainClass, directory, port, options, List.of());
        }
    }

    private DemoBrokerProcess(Launch launch, String logLevel, Consumer<String> log) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("run", "--until-stdin-ends", "--log-level", logLevel));
        arguments.addAll(List.of("--data", launch.directory().toString(), "--port", Integer.toString(launch.port())));
        arguments.addAll(launch.options());
        ProcessBuilder builder =
                new ProcessBuilder(Jdk.javaCommand(jvmOptions(launch.flags()), launch.mainClass(), arguments));
        ChildProcess.withoutEponaVariables(builder).redirectErrorStream(true);
        process = ChildProcess.start(builder, OUTPUT_LIMIT, line -> {
            ReadyLine.parse(line).ifPresent(this::onReady);
            log.accept(line);
        });
    }

    /** Starts the process; {@link #awaitReady} tells whether it becomes a broker. */
    public static DemoBrokerProcess start(Launch launch) throws IOException {
        return new DemoBrokerProcess(launch, "warn", _ -> {});
    }

    /** Like {@link #start(Launch)}, and appends all its output, at the level INFO, to a file. */
    public static DemoBrokerProcess start(Launch launch, Path logFile) throws IOException {
        Files.writeString(logFile, "", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return new DemoBrokerProcess(launch, "info", line -> append(logFile, line));
    }

    private static void append(Path logFile, String line) {
        try {
            Files.writeString(logFile, line + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The options that a child inherits from this JVM, and then these. */
    static List<String> jvmOptions(List<String> flags) {
        List<String> options = new ArrayList<>();
        for (String argument : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (argument.startsWith("--") || argument.startsWith("-Xmx") || argument.equals("-ea")) {
                options.add(argument);
            }
        }
        options.addAll(Jdk.jitOptions());
        options.addAll(flags);
        return options;
    }

    private void onReady(ReadyLine line) {
        readyAtNs = System.nanoTime();
        ready = line;
    }

    /**
     * Waits until the broker takes connections.
     *
     * @throws IOException with the process's output if it ended instead
     */
    public DemoBrokerProcess awaitReady() throws IOException, InterruptedException {
        if (!process.out().await(_ -> ready != null, START_LIMIT_MS)) {
            throw new IOException("broker did not start: pid=" + pid() + " output=" + String.join(" | ", output()));
        }
        return this;
    }

    /** Whether it has begun to serve, for the first time or again, after a time of {@link System#nanoTime()}. */
    boolean isReadySince(long timeNs) {
        return ready != null && readyAtNs - timeNs > 0;
    }

    /** Whether it has begun to serve, and another one has not or did so before. */
    boolean isReadyAfter(DemoBrokerProcess other) {
        return ready != null && (other.ready == null || readyAtNs - other.readyAtNs > 0);
    }

    /** Milliseconds from the start of its JVM until it was ready, as it says itself. */
    long readyMs() {
        return ready.readyMs();
    }

    public String uri() {
        return ready.uri();
    }

    long pid() {
        return process.pid();
    }

    /** The first lines of its output. */
    List<String> output() {
        return process.out().lines();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    ChildProcess process() {
        return process;
    }

    /** Kills it with SIGKILL, so that it can do nothing more, and waits until it has ended. */
    public void kill() {
        process.sendKill();
        awaitExit(END_LIMIT_MS);
    }

    /**
     * Asks it to stop, with SIGTERM.
     *
     * @return the exit code; empty if it did not stop in time
     */
    Optional<Integer> terminate() {
        process.sendTerminate();
        return awaitExit(END_LIMIT_MS);
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            kill();
        }
    }

    private Optional<Integer> awaitExit(long limitMs) {
        try {
            if (process.awaitExit(limitMs).isPresent()) {
                return Optional.of(process.exitCode());
            }
            WaitTimeouts.warn("brokerExit pid=" + pid(), limitMs);
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
