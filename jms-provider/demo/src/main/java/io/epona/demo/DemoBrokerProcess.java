package io.epona.demo;

import io.epona.protocol.WaitTimeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A broker in a child process, started as {@code epona run} with this JVM's java and class path. It exits when this
 * process does, for whatever reason. Thread-safe.
 */
public final class DemoBrokerProcess implements AutoCloseable {
    private static final Pattern READY = Pattern.compile("Epona \\S+ ready in (\\d+) ms at (\\S+), .*");
    private static final long START_LIMIT_MS = 60_000;
    private static final long END_LIMIT_MS = 30_000;
    private static final int OUTPUT_LIMIT = 200;

    private final Process process;
    private final Writer log;
    private final List<String> output = new ArrayList<>();
    private final CountDownLatch readyOrEnded = new CountDownLatch(1);
    private volatile Matcher ready;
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

    private DemoBrokerProcess(Process process, Writer log) {
        this.process = process;
        this.log = log;
    }

    /** Starts the process; {@link #awaitReady} tells whether it becomes a broker. */
    public static DemoBrokerProcess start(Launch launch) throws IOException {
        return start(launch, "warn", Writer.nullWriter());
    }

    /** Like {@link #start(Launch)}, and appends all its output, at the level INFO, to a file. */
    public static DemoBrokerProcess start(Launch launch, Path logFile) throws IOException {
        return start(
                launch, "info", Files.newBufferedWriter(logFile, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
    }

    private static DemoBrokerProcess start(Launch launch, String logLevel, Writer log) throws IOException {
        List<String> command = javaCommand();
        command.addAll(launch.flags());
        command.addAll(List.of(launch.mainClass(), "run", "--until-stdin-ends", "--log-level", logLevel));
        command.addAll(List.of("--data", launch.directory().toString(), "--port", Integer.toString(launch.port())));
        command.addAll(launch.options());
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // These variables configure a real broker, whose cluster and files the demo must not touch.
        builder.environment().keySet().removeIf(name -> name.startsWith("EPONA_"));
        DemoBrokerProcess broker = new DemoBrokerProcess(builder.start(), log);
        Thread reader = new Thread(broker::readOutput, "broker-output");
        reader.setDaemon(true);
        reader.start();
        return broker;
    }

    /** The start of a command that runs a class as this JVM would. */
    static List<String> javaCommand() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String argument : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (argument.startsWith("--") || argument.startsWith("-Xmx") || argument.equals("-ea")) {
                command.add(argument);
            }
        }
        command.addAll(ChildJvmJitOptions.inherited());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        return command;
    }

    /**
     * Waits until the broker takes connections.
     *
     * @throws IOException with the process's output if it ended instead
     */
    public DemoBrokerProcess awaitReady() throws IOException, InterruptedException {
        if (!readyOrEnded.await(START_LIMIT_MS, TimeUnit.MILLISECONDS) || ready == null) {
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
        return Long.parseLong(ready.group(1));
    }

    public String uri() {
        return ready.group(2);
    }

    long pid() {
        return process.pid();
    }

    /** The first lines of its output. */
    List<String> output() {
        synchronized (output) {
            return List.copyOf(output);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    Process process() {
        return process;
    }

    /** Kills it with SIGKILL, so that it can do nothing more, and waits until it has ended. */
    public void kill() {
        process.destroyForcibly();
        awaitExit(END_LIMIT_MS);
    }

    /**
     * Asks it to stop, with SIGTERM.
     *
     * @return the exit code; empty if it did not stop in time
     */
    Optional<Integer> terminate() {
        // Through the handle, because the process's own method also closes the streams it is read from.
        process.toHandle().destroy();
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
            if (process.waitFor(limitMs, TimeUnit.MILLISECONDS)) {
                return Optional.of(process.exitValue());
            }
            WaitTimeouts.warn("brokerExit pid=" + pid(), limitMs);
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private void readOutput() {
        try (log;
                BufferedReader reader =
                        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                accept(line);
                log.append(line).append('\n').flush();
            }
        } catch (IOException e) {
            accept("output not readable: " + e.getMessage());
        } finally {
            readyOrEnded.countDown();
        }
    }

    private void accept(String line) {
        synchronized (output) {
            if (output.size() < OUTPUT_LIMIT) {
                output.add(line);
            }
        }
        Matcher matcher = READY.matcher(line);
        if (matcher.matches()) {
            readyAtNs = System.nanoTime();
            ready = matcher;
            readyOrEnded.countDown();
        }
    }
}
