package io.epona.server.cli;

import io.epona.harness.ChildProcess;
import io.epona.harness.Jdk;
import io.epona.harness.ReadyLine;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.TestLogFailureDetector;
import io.epona.testing.production.ProductionConditions;
import io.epona.testing.production.SmallDisk;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A command in a process of its own, on the JVM and class path of the tests. See also {@link CliResult}. */
public final class CliProcess implements AutoCloseable {
    private static final long LIMIT_MS = 60_000;

    private static final long SIGHUP_AND_SIGINT = 0b11;

    /** Children inherit ignored signals: SIGHUP under {@code nohup}, SIGINT in a shell's background jobs. */
    private static final boolean IGNORES_SIGNALS = ignoresSignals();

    private final ChildProcess process;

    private CliProcess(ProcessBuilder builder) throws IOException {
        process = ChildProcess.start(builder, Integer.MAX_VALUE, TestLogFailureDetector::check);
    }

    private static boolean ignoresSignals() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("SigIgn:"))
                    .anyMatch(line -> (Long.parseUnsignedLong(line.split("\\s+")[1], 16) & SIGHUP_AND_SIGINT) != 0);
        } catch (IOException _) {
            return false;
        }
    }

    public static CliProcess start(String... arguments) throws IOException {
        return startClass(EponaCli.class.getName(), arguments);
    }

    public static CliProcess startClass(String mainClass, String... arguments) throws IOException {
        return startWithHeap("256m", mainClass, arguments);
    }

    public static CliProcess startWithHeap(String heap, String mainClass, String... arguments) throws IOException {
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.add("-Xmx" + heap);
        return startJvm(options, mainClass, arguments);
    }

    /** An application without an embedded broker, with the direct memory of {@link ProductionConditions}. */
    public static CliProcess startClient(String mainClass, String... arguments) throws IOException {
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.addAll(List.of("-Xmx256m", ProductionConditions.CLIENT_DIRECT_MEMORY));
        return startJvm(options, mainClass, arguments);
    }

    /** With the small heap of {@link ProductionConditions}, on a small disk. */
    public static CliProcess startOn(SmallDisk disk, String... arguments) throws IOException {
        return startOn(disk, List.of("-Xmx" + ProductionConditions.HEAP_MIB + "m"), arguments);
    }

    /** Likewise, with these JVM options instead of the small heap. */
    public static CliProcess startOn(SmallDisk disk, List<String> jvmOptions, String... arguments) throws IOException {
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.addAll(jvmOptions);
        ProcessBuilder builder = jvm(options, EponaCli.class.getName(), arguments);
        builder.command().addAll(0, disk.commandPrefix());
        return new CliProcess(builder);
    }

    /** With these options alone, not those of {@link QuickJvm}. */
    public static CliProcess startJvm(List<String> options, String mainClass, String... arguments) throws IOException {
        return new CliProcess(jvm(options, mainClass, arguments));
    }

    /**
     * The server's jar, whose manifest names the product's other jars. A process with a small heap needs it for
     * {@code -cp}, since the directories of the tests' hundred jars take 4 MiB.
     */
    public static String productClassPath() throws IOException {
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(Path.of("../../jms-provider/server/target"), "epona-server-*[0-9T].jar")) {
            return jars.iterator().next().toRealPath().toString();
        }
    }

    public static CliProcess startWithVariable(String name, String value, String... arguments) throws IOException {
        return startWithVariables(Map.of(name, value), List.of(), arguments);
    }

    /** With these JVM options after those of {@link QuickJvm}. */
    public static CliProcess startWithVariables(
            Map<String, String> variables, List<String> jvmOptions, String... arguments) throws IOException {
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.addAll(jvmOptions);
        ProcessBuilder builder = jvm(options, EponaCli.class.getName(), arguments);
        builder.environment().putAll(variables);
        return new CliProcess(builder);
    }

    private static ProcessBuilder jvm(List<String> options, String mainClass, String... arguments) {
        List<String> command = Jdk.javaCommand(options, mainClass, List.of(arguments));
        command.add(1, "-ea");
        if (IGNORES_SIGNALS) {
            command.addAll(0, List.of("env", "--default-signal=HUP,INT"));
        }
        return new ProcessBuilder(command);
    }

    /** Runs a command that exits by itself. */
    public static CliProcess run(String input, String... arguments) throws IOException, InterruptedException {
        try (CliProcess started = start(arguments)) {
            started.write(input);
            started.exitCode();
            return started;
        }
    }

    /** Writes all of its standard input. */
    public void write(String input) throws IOException {
        process.write(input);
        process.closeInput();
    }

    /** Writes a line of its standard input, which stays open. */
    public void writeLine(String line) throws IOException {
        process.write(line + "\n");
    }

    /** Waits for a line with this prefix, and returns the rest of it. */
    public String awaitLineFrom(String start) throws InterruptedException {
        return process.out()
                .awaitLine(line -> line.startsWith(start), LIMIT_MS)
                .orElseThrow(() -> failure("wanted=" + start))
                .substring(start.length());
    }

    /** Waits until the broker accepts connections, and returns its URI. */
    public String awaitReady() throws InterruptedException {
        return ReadyLine.await(process.out(), LIMIT_MS)
                .orElseThrow(() -> failure("broker did not start:"))
                .uri();
    }

    public void awaitLine(String line) throws InterruptedException {
        process.out().awaitLine(line::equals, LIMIT_MS).orElseThrow(() -> failure("wanted=" + line));
    }

    public int exitCode() throws InterruptedException {
        return process.awaitExit(LIMIT_MS).orElseThrow(() -> failure("still runs:"));
    }

    private AssertionError failure(String text) {
        return new AssertionError(text + " out=" + process.out().text() + " stderr="
                + process.err().text());
    }

    public int terminate() throws InterruptedException {
        process.sendTerminate();
        return exitCode();
    }

    /** Ctrl-c. */
    public int interrupt() throws IOException, InterruptedException {
        process.signal("INT");
        return exitCode();
    }

    /** Sends SIGHUP, which signals a closed terminal or requests a reload. */
    public void hangUp() throws IOException, InterruptedException {
        process.signal("HUP");
    }

    /** Waits until the log has this many lines containing the text. */
    public void awaitLog(String text, int count) throws InterruptedException {
        if (!process.err()
                .await(
                        lines -> lines.stream()
                                        .filter(line -> line.contains(text))
                                        .count()
                                >= count,
                        LIMIT_MS)) {
            throw failure("wanted=" + text + " count=" + count);
        }
    }

    public long pid() {
        return process.pid();
    }

    public List<String> out() {
        return process.out().lines();
    }

    public List<String> err() {
        return process.err().lines();
    }

    /** Kills this process alone: the product's own children must exit without help. */
    @Override
    public void close() {
        process.kill();
    }
}
