package io.epona.perf.cli;

import static io.epona.perf.cli.PerfCommandException.require;

import io.epona.perf.appserver.AppServerBenchmark;
import io.epona.perf.appserver.AppServerReport;
import io.epona.perf.appserver.AppWorkload;
import io.epona.perf.appserver.ApplicationArchive;
import io.epona.perf.appserver.NotVerifiedException;
import io.epona.perf.appserver.Testbed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code appserver} command: compares Epona and Artemis as the JMS provider of an application in WildFly. */
@Command(
        name = "appserver",
        sortOptions = false,
        description = "Measures one application in WildFly on Epona, on Artemis and without a broker: on loopback, and"
                + " then with the delays, if any. Prints Markdown tables. Needs Linux, cc and PostgreSQL's programs.")
final class AppServerBenchmarkCommand implements Callable<Integer> {
    private static final int MAX_WARMUP_S = 86_400;
    private static final int MAX_DURATION_S = 60;

    @Spec
    private CommandSpec spec;

    @Mixin
    private DelayOptions delays;

    @Option(
            names = "--rows",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "reply,database,servlet",
            description = "Parts of the application to measure (default: ${DEFAULT-VALUE}).")
    private Set<AppWorkload.Kind> kinds;

    @Option(
            names = "--sessions",
            paramLabel = "N",
            split = ",",
            defaultValue = "1,15",
            description = "Sessions of a bean, and concurrent requests (default: ${DEFAULT-VALUE}).")
    private Set<Integer> sessions;

    @Option(
            names = "--client-option",
            paramLabel = "NAME=VALUE",
            description = "An option for the connection URI of Epona's adapter; may be repeated.")
    private List<String> uriOptions = new ArrayList<>();

    @Option(
            names = "--activation",
            paramLabel = "NAME=VALUE",
            description = "An activation property of the beans, for each adapter that has it; may be repeated.")
    private Map<String, String> activation = new LinkedHashMap<>();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Measurements per row and provider (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "150",
            description = "Warm-up seconds; a third as many follow with the delays (default: ${DEFAULT-VALUE}).")
    private double warmupS;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "1.5",
            description = "Approximate seconds per measurement (default: ${DEFAULT-VALUE}).")
    private double durationS;

    @Option(names = "--wildfly", paramLabel = "DIR", description = "An unpacked WildFly (default: a download).")
    private Path wildFly;

    @Option(
            names = "--epona",
            paramLabel = "DIR",
            description = "Another built checkout of Epona, whose broker and adapter are measured (default: this one).")
    private Path checkout;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory for the brokers and WildFly (default: the temporary directory).")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @Mixin
    private OutputOptions output;

    @Override
    public Integer call() throws Exception {
        delays.check();
        require(rounds >= 1, "rounds=" + rounds + " minimum=1");
        require(warmupS >= 0 && warmupS <= MAX_WARMUP_S, "warmup=" + warmupS + " allowed=0.." + MAX_WARMUP_S);
        require(
                durationS >= 0 && durationS <= MAX_DURATION_S,
                "duration=" + durationS + " allowed=0.." + MAX_DURATION_S);
        try (Testbed testbed = new Testbed(new ApplicationArchive(workloads(), activation), data)) {
            printProgress("starting the database, the brokers and the servers");
            testbed.start(wildFly, checkout, uriOptions);
            AppServerReport report = new AppServerBenchmark(testbed, rounds, durationS, this::printProgress)
                    .run(warmupS, delays.roundTripUs(), delays.fsyncUs());
            spec.commandLine().getOut().print(report.markdown());
            spec.commandLine().getOut().flush();
            output.write("epona-perf-appserver/1", spec, report.figures(), testbed.describe(), data);
            return PerfExitCode.DONE;
        } catch (NotVerifiedException e) {
            throw new PerfCommandException(PerfExitCode.NOT_VERIFIED, e.getMessage(), e);
        }
    }

    private List<AppWorkload> workloads() throws PerfCommandException {
        require(
                sessions.stream().allMatch(count -> count >= 1 && count <= AppWorkload.MAX_SESSIONS),
                "sessions=" + sessions + " allowed=1.." + AppWorkload.MAX_SESSIONS);
        return kinds.stream()
                .flatMap(kind -> sessions.stream().map(count -> new AppWorkload(kind, count)))
                .toList();
    }

    private void printProgress(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }
}
