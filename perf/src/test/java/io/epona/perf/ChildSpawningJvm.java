package io.epona.perf;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A JVM that starts a child process, prints its id, and keeps running, to test that the child stops when the JVM does.
 */
public final class ChildSpawningJvm implements AutoCloseable {
    private static final long TIMEOUT_S = 60;

    private final Process jvm;
    private final ProcessHandle started;

    private ChildSpawningJvm(Process jvm, ProcessHandle started) {
        this.jvm = jvm;
        this.started = started;
    }

    /** Runs a class from this class path and waits until its child process has started. */
    public static ChildSpawningJvm run(Class<?> mainClass, Path argument) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(mainClass.getName(), argument.toString()));
        Process jvm = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BufferedReader output = jvm.inputReader();
        try {
            long pid = Long.parseLong(output.readLine());
            return new ChildSpawningJvm(jvm, ProcessHandle.of(pid).orElseThrow());
        } catch (IOException | RuntimeException e) {
            jvm.destroyForcibly();
            throw e;
        }
    }

    /** Terminates the JVM and waits until both processes have exited. */
    public void end() throws Exception {
        jvm.destroy();
        CompletableFuture.allOf(jvm.onExit(), started.onExit()).get(TIMEOUT_S, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        started.destroyForcibly();
        jvm.destroyForcibly();
    }
}
