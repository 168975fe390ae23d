package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.cluster.AeronAgreement;
import io.epona.harness.Jdk;
import io.epona.system.fault.Fault.Needs;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Full;
import io.epona.testing.TestLogFailureDetector;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Seeded faults against three node processes, under the model's operations and a concurrent ledger:
 * first one at a time, and then overlapping. The trial has a process of its own, with its own network and mounts
 * if the machine allows that. The system properties are in docs/internals/testing.md.
 */
@Full
class ClusterFaultSystemTest {
    /** Every wait of a trial has a shorter deadline. */
    private static final int MAX_SILENCE_MINUTES = 10;

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void shouldLoseNothingAndRecoverFromEveryFaultWithoutAnOperator() throws Exception {
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "cluster-faults").toAbsolutePath()), "run");
        String noNamespaces = obstacle(
                "ip link set lo up && setpriv --regid 1 --clear-groups true" + " && mount -t tmpfs probe \"$0\"",
                directory);
        String noFirewall = obstacle("nft 'add table ip probe'", directory);
        Needs available =
                !noNamespaces.isEmpty() ? Needs.PROCESSES : noFirewall.isEmpty() ? Needs.NFTABLES : Needs.NAMESPACES;
        String leftOut = available == Needs.PROCESSES
                ? "network faults and full disks, which need root: " + noNamespaces
                : "network faults, which need nftables: " + noFirewall;
        FaultLogClock.print("logs and data are in " + directory);
        if (available != Needs.NFTABLES) {
            FaultLogClock.print("left out: " + leftOut);
        }

        List<String> failures = new ArrayList<>();
        int exitCode = run(command(directory, available), directory.resolve("run.log"), failures);

        assertEquals(0, exitCode, () -> String.join("\n", failures) + "\nlogs and data are kept in " + directory);
        if (!FaultSettings.KEEPS_LOGS) {
            SystemCommands.deleteTree(directory);
        }
        assumeTrue(available == Needs.NFTABLES, () -> "passed without " + leftOut);
    }

    private static String obstacle(String script, Path directory) throws InterruptedException {
        return SystemCommands.obstacle("unshare", "--net", "--mount", "sh", "-c", script, directory.toString());
    }

    private static List<String> command(Path directory, Needs available) {
        List<String> command = new ArrayList<>();
        if (available != Needs.PROCESSES) {
            command.addAll(List.of("unshare", "--net", "--mount"));
        }
        command.addAll(List.of(Jdk.tool("java"), "-ea", "-Xmx1g", "-XX:+UseSerialGC"));
        command.addAll(AeronAgreement.JVM_FLAGS);
        command.addAll(QuickJvm.options());
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("epona."))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(List.of(FaultTrial.class.getName(), directory.toString(), available.name()));
        return command;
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
        line.orTimeout(MAX_SILENCE_MINUTES, TimeUnit.MINUTES).exceptionally(timeout -> {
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
