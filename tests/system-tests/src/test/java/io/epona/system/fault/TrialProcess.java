package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.cluster.AeronAgreement;
import io.epona.harness.Jdk;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.TestLogFailureDetector;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a trial in a JVM of its own, so that it can have its own network and mounts, which end with it. */
public final class TrialProcess {
    /** Every wait of a trial has a shorter deadline. */
    private static final int MAX_SILENCE_MINUTES = 10;

    private TrialProcess() {}

    /** Why a shell script fails in new namespaces; empty if it does not. The directory is its {@code $0}. */
    public static String obstacle(String script, Path directory) throws InterruptedException {
        return SystemCommands.obstacle("unshare", "--net", "--mount", "sh", "-c", script, directory.toString());
    }

    /**
     * Runs a trial to its end, and fails with its lines that contain {@code FAILED} unless it exits with code 0.
     *
     * @param directory for logs and data, and the trial's first argument; it is deleted after a success
     * @param argument its second one
     */
    public static void run(Class<?> trial, boolean isIsolated, Path directory, String argument)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(isIsolated ? List.of("unshare", "--net", "--mount") : List.of());
        command.addAll(List.of(Jdk.tool("java"), "-ea", "-Xmx1g", "-XX:+UseSerialGC"));
        command.addAll(AeronAgreement.JVM_FLAGS);
        command.addAll(QuickJvm.options());
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("epona."))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(List.of(trial.getName(), directory.toString(), argument));

        List<String> failures = new ArrayList<>();
        int exitCode = run(command, directory.resolve("run.log"), failures);

        assertEquals(0, exitCode, () -> String.join("\n", failures) + "\nlogs and data are kept in " + directory);
        if (!FaultSettings.KEEPS_LOGS) {
            SystemCommands.deleteTree(directory);
        }
    }

    /** The first call of a trial. From then on it ends with the test's JVM, even if that is killed. */
    public static void begin(boolean isIsolated) throws IOException, InterruptedException {
        Thread watcher = new Thread(TrialProcess::exitWithParent, "parent-watcher");
        watcher.setDaemon(true);
        watcher.start();
        if (isIsolated) {
            SystemCommands.run("ip", "link", "set", "lo", "up");
            // The nodes' shared memory ends with the namespace, however this process ends.
            SystemCommands.run("mount", "-t", "tmpfs", "epona", "/dev/shm");
        }
    }

    private static void exitWithParent() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // A broken pipe also means that the parent has gone.
        }
        exit(1);
    }

    /** Ends the calling trial, and kills the processes that it has started. */
    public static void exit(int code) {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        System.exit(code);
    }

    /** Copies the output of the trial to this JVM's and to a file, and returns the exit code. */
    private static int run(List<String> command, Path log, List<String> failures)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread killer = new Thread(() -> kill(process));
        Runtime.getRuntime().addShutdownHook(killer);
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
                PrintWriter file = new PrintWriter(Files.newBufferedWriter(log), true)) {
            for (String line = readLine(output, process); line != null; line = readLine(output, process)) {
                // The clients log every lost connection.
                if (!line.contains(" level=warn ")) {
                    System.out.println(line);
                }
                file.println(line);
                TestLogFailureDetector.check(line);
                if (line.contains("FAILED")) {
                    failures.add(line);
                }
            }
            return process.waitFor();
        } finally {
            kill(process);
            Runtime.getRuntime().removeShutdownHook(killer);
        }
    }

    /** Kills a trial that hangs, which ends its output. */
    private static String readLine(BufferedReader output, Process process) throws IOException {
        CompletableFuture<Void> line = new CompletableFuture<>();
        line.orTimeout(MAX_SILENCE_MINUTES, TimeUnit.MINUTES).exceptionally(_ -> {
            FaultLogClock.print("run hangs and is killed");
            kill(process);
            return null;
        });
        try {
            return output.readLine();
        } finally {
            line.complete(null);
        }
    }

    /** A paused node would not notice that its parent has gone. */
    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly();
    }
}
