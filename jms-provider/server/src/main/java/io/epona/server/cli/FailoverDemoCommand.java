package io.epona.server.cli;

import io.epona.demo.DemoSettings;
import io.epona.demo.FailoverDemo;
import io.epona.demo.StandbyDemo;
import io.epona.demo.appserver.ApplicationServerDemo;
import io.epona.demo.appserver.ApplicationServerDemoSettings;
import io.epona.server.BuildVersion;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.InterruptHook;
import io.epona.server.shell.LoggingOptions;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code epona demo}. */
@Command(
        name = "demo",
        description = {
            "Put a broker under load, kill it halfway with SIGKILL, restart it, and verify what was delivered.",
            "The broker runs in its own process and temporary directory, which are removed afterwards."
        },
        exitCodeList = {
            "0:every confirmed message arrived once and in order",
            "1:verification failed, or the broker did not start",
            "2:usage error"
        })
final class FailoverDemoCommand implements Callable<Integer> {
    private static final int MAX_SIZE = 1 << 20;
    /** Each shard is a JVM on this machine. */
    private static final int MAX_SHARDS = 8;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "20",
            description = "Duration of the load in seconds (default: ${DEFAULT-VALUE}).")
    private int durationSeconds;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "0",
            description = "Total messages per second; 0 is unlimited (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "1024",
            description = "Message size in bytes (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(
            names = "--server",
            paramLabel = "NAME",
            description =
                    "Kill a Jakarta EE server instead, whose beans write to a database and reply. Supported: wildfly.")
    private String server;

    @Option(names = "--cluster", description = "Start a three-node cluster, and kill its leader twice.")
    private boolean isCluster;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Partition the queues over N - 1 shards, add one more under load, and then kill another.")
    private Integer shards;

    @Option(
            names = "--standby",
            description =
                    "Switch over to a standby site and back, kill the primary, promote the standby, and apply the loss report.")
    private boolean hasStandby;

    @Option(names = "--keep", description = "Keep the data directory.")
    private boolean isKept;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws IOException, InterruptedException {
        // The outage is deliberate, so suppress the client's warnings about it.
        logging.apply(LogLevel.ERROR);
        requireRange("--duration", durationSeconds, 2, 3_600);
        requireRange("--rate", rate, 0, 1_000_000);
        requireRange("--size", size, 0, MAX_SIZE);
        if (shards != null) {
            requireRange("--shards", shards, 2, MAX_SHARDS);
            if (isCluster || server != null) {
                throw new ParameterException(
                        spec.commandLine(), "--shards cannot be combined with --cluster or --server");
            }
        }
        if (hasStandby && (isCluster || shards != null || server != null)) {
            throw new ParameterException(
                    spec.commandLine(), "--standby cannot be combined with --cluster, --shards or --server");
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println("Epona " + BuildVersion.text() + " demo");
        if (server != null) {
            return killServer(out);
        }
        DemoSettings settings = new DemoSettings(
                EponaCli.class.getName(),
                Duration.ofSeconds(durationSeconds),
                rate,
                size,
                isCluster,
                shards == null ? 0 : shards,
                isKept);
        if (hasStandby) {
            try (StandbyDemo demo = new StandbyDemo(settings, out)) {
                return run(demo, demo::run);
            }
        }
        try (FailoverDemo demo = new FailoverDemo(settings, out)) {
            return run(demo, demo::run);
        }
    }

    private int killServer(PrintWriter out) throws IOException, InterruptedException {
        if (!server.equals("wildfly")) {
            throw new ParameterException(spec.commandLine(), "no such server: --server=" + server + " known=wildfly");
        }
        try (ApplicationServerDemo demo =
                new ApplicationServerDemo(ApplicationServerDemoSettings.wildFly(EponaCli.class), out)) {
            return run(demo, demo::run);
        }
    }

    /** Runs a demo, and returns whether it succeeded. */
    private interface DemoAction {
        boolean run() throws IOException, InterruptedException;
    }

    private static int run(Closeable demo, DemoAction show) throws IOException, InterruptedException {
        InterruptHook interruption = InterruptHook.arm(() -> close(demo));
        try {
            return show.run() ? CliExitCode.OK : CliExitCode.FAILED;
        } finally {
            interruption.disarm();
        }
    }

    private static void close(Closeable demo) {
        try {
            demo.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void requireRange(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new ParameterException(
                    spec.commandLine(), option + " out of range: value=" + value + " allowed=" + min + ".." + max);
        }
    }
}
