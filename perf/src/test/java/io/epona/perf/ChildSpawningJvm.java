package io.epona.perf;

import io.epona.harness.ChildProcess;
import io.epona.harness.Jdk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A JVM that starts a child process, prints its id, and keeps running, to test that the child stops when the JVM does.
 */
public final class ChildSpawningJvm implements AutoCloseable {
    private static final long TIMEOUT_S = 60;

    private final ChildProcess jvm;
    private final ProcessHandle started;

    private ChildSpawningJvm(ChildProcess jvm, ProcessHandle started) {
        this.jvm = jvm;
        this.started = started;
    }

    /** Runs a class from this class path and waits until its child process has started. */
    public static ChildSpawningJvm run(Class<?> mainClass, Path argument) throws IOException, InterruptedException {
        List<String> command = Jdk.javaCommand(List.of(), mainClass.getName(), List.of(argument.toString()));
        ChildProcess jvm = ChildProcess.start(new ProcessBuilder(command));
        try {
            String pid = jvm.out()
                    .awaitLine(_ -> true, TimeUnit.SECONDS.toMillis(TIMEOUT_S))
                    .orElseThrow(() -> new IOException(
                            "no pid printed: stderr=" + jvm.err().text()));
            return new ChildSpawningJvm(
                    jvm, ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
        } catch (IOException | InterruptedException | RuntimeException e) {
            jvm.close();
            throw e;
        }
    }

    /** Terminates the JVM and waits until both processes have exited. */
    public void end() throws Exception {
        jvm.sendTerminate();
        CompletableFuture.allOf(jvm.handle().onExit(), started.onExit()).get(TIMEOUT_S, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        started.destroyForcibly();
        jvm.close();
    }
}
