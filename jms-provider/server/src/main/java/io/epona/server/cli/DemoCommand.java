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
            "Puts a broker under load, kills it halfway with SIGKILL, starts it again, and counts what arrived.",
            "The broker is a process of its own with a directory of its own; both are gone afterwards."
        },
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:everything confirmed arrived once and in order",
            "1:something did not, or the broker did not start",
            "2:command line not understood"
        })
final class DemoCommand implements Callable<Integer>, Verbose {
    private static final int MAX_SIZE = 1 << 20;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "20",
            description = "Seconds that producers send (default: ${DEFAULT-VALUE}).")
    private int durationSeconds;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "0",
            description = "Messages a second, of all producers; 0: as many as they can (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "1024",
            description = "Length of each message (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(
            names = "--server",
            paramLabel = "NAME",
            description = "Kills a Jakarta EE server instead, whose beans write to a database and answer: wildfly.")
    private String server;

    @Option(
            names = "--cluster",
            description = "Starts a three-node cluster, and kills its leader twice.")
    private boolean isCluster;

    @Option(names = "--keep", description = "Leaves the data directory behind.")
    private boolean isKept;

    @Mixin
    private LogOptions log;

    @Override
    public boolean isVerbose() {
        return log.isVerbose();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        // The outage is on purpose, so the client's warnings about it would only disturb.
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
