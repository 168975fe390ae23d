package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Java process, by default with the test's class path, which can be killed and started again. */
final class ChildJvm implements AutoCloseable {
    private static final long TIMEOUT_MS = 120_000;

    private final Path log;
    private final String readyText;
    private final List<String> command = new ArrayList<>();
    private Process process;
    private int startCount;

    /** @param readyText what it prints once at each start */
    ChildJvm(Path log, String readyText, Class<?> main, List<String> arguments) throws IOException {
        this(log, readyText, System.getProperty("java.class.path"), main, arguments);
    }

    ChildJvm(Path log, String readyText, String classPath, Class<?> main, List<String> arguments) throws IOException {
        this(log, readyText, List.of("-cp", classPath), main, arguments);
    }

    private ChildJvm(Path log, String readyText, List<String> options, Class<?> main, List<String> arguments)
            throws IOException {
        this.log = log;
        this.readyText = readyText;
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                System.getProperty("epona.jit", "-XX:TieredStopAtLevel=1"),
                "-XX:+UseSerialGC"));
        command.addAll(options);
        command.add(main.getName());
        command.addAll(arguments);
        start();
    }

    /** @param maxHeap as for {@code -Xmx} */
    static ChildJvm withHeap(String maxHeap, Path log, String readyText, Class<?> main, List<String> arguments)
            throws IOException {
        List<String> options = List.of("-Xmx" + maxHeap, "-cp", System.getProperty("java.class.path"));
        return new ChildJvm(log, readyText, options, main, arguments);
    }

    private void start() throws IOException {
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        startCount++;
    }

    void awaitReady() throws Exception {
        Await.until(
                () -> !process.isAlive() || output().split(readyText, -1).length > startCount,
                TIMEOUT_MS,
                this::output);
        assertTrue(process.isAlive(), this::output);
    }

    void killAndRestart() throws Exception {
        close();
        start();
        awaitReady();
    }

    String output() {
        return assertDoesNotThrow(() -> new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
