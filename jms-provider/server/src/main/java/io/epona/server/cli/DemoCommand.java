package io.epona.server.cli;

import io.epona.demo.Demo;
import io.epona.demo.DemoSettings;
import io.epona.demo.appserver.ServerDemo;
import io.epona.demo.appserver.ServerDemoSettings;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.Version;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Interruption;
import io.epona.server.shell.LogOptions;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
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
        sortOptions = false,
        description = {
            "Put a broker under load, kill it halfway with SIGKILL, restart it, and verify what was delivered.",
            "The broker runs in its own process and temporary directory, which are removed afterwards."
        },
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every confirmed message arrived once and in order",
            "1:verification failed, or the broker did not start",
            "2:usage error"
        })
final class DemoCommand implements Callable<Integer>, Verbose {
    private static final int MAX_SIZE = 1 << 20;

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
            description = "Kill a Jakarta EE server instead, whose beans write to a database and reply. Supported: wildfly.")
    private String server;

    @Option(
            names = "--cluster",
            description = "Start a three-node cluster, and kill its leader twice.")
    private boolean isCluster;

    @Option(names = "--keep", description = "Keep the data directory.")
    private boolean isKept;

    @Mixin
    private LogOptions log;

    @Override
    public boolean isVerbose() {
        return log.isVerbose();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        // The outage is deliberate, so suppress the client's warnings about it.
        log.apply(LogLevel.ERROR);
        requireRange("--duration", durationSeconds, 2, 3_600);
        requireRange("--rate", rate, 0, 1_000_000);
        requireRange("--size", size, 0, MAX_SIZE);
        PrintWriter out = spec.commandLine().getOut();
        out.println("Epona " + Version.text() + " demo");
        if (server != null) {
            return killServer(out);
        }
        DemoSettings settings = new DemoSettings(
                EponaCli.class.getName(), Duration.ofSeconds(durationSeconds), rate, size, isCluster, isKept);
        try (Demo demo = new Demo(settings, out)) {
            return run(demo, demo::run);
        }
    }

    private int killServer(PrintWriter out) throws IOException, InterruptedException {
        if (!server.equals("wildfly")) {
            throw new ParameterException(spec.commandLine(), "no such server: --server=" + server + " known=wildfly");
        }
        try (ServerDemo demo = new ServerDemo(ServerDemoSettings.wildFly(EponaCli.class), out)) {
            return run(demo, demo::run);
        }
    }

    /** Runs a demo, and returns whether it succeeded. */
    private interface Show {
        boolean run() throws IOException, InterruptedException;
    }

    private static int run(Closeable demo, Show show) throws IOException, InterruptedException {
        Interruption interruption = Interruption.arm(() -> close(demo));
        try {
            return show.run() ? ExitCode.OK : ExitCode.FAILED;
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
