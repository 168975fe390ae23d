package io.epona.perf.cli;

import io.epona.perf.machine.HardwareLimitsBenchmark;
import io.epona.perf.machine.MachineDescription;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextTable;
import io.epona.perf.result.JsonCodec;
import io.epona.perf.result.LatencySummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code limits} command: measures the machine's hardware limits. */
@Command(
        name = "limits",
        sortOptions = false,
        description = "Measures the hardware limits of this machine: fsync latency, write throughput, and"
                + " round-trip time"
                + " over loopback TCP and over pipes.")
final class HardwareLimitsCommand implements Callable<Integer> {
    private static final int MS_PER_S = 1000;
    private static final int KIBI = 1024;
    private static final double MEGA = 1e6;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "A directory on the disk to measure (default: the temporary directory).")
    private Path data = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "5",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private double durationS;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "0",
            description = "Fsyncs and round trips per second, as in an open loop (idle time between them adds latency);"
                    + " 0: back to back (default: ${DEFAULT-VALUE}).")
    private double ratePerS;

    @Option(names = "--busy-poll", description = "Also measure a loopback round trip in which both sides poll.")
    private boolean hasBusyPoll;

    @Option(names = "--json", paramLabel = "FILE", description = "Also write the figures to this JSON file.")
    private Path json;

    @Override
    public Integer call() throws PerfCommandException, IOException {
        if (!(ratePerS >= 0)) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE, "value not allowed: rate=" + ratePerS + " allowed=0..", null);
        }
        HardwareLimitsBenchmark limits = new HardwareLimitsBenchmark(data, Math.round(durationS * MS_PER_S), ratePerS);
        Map<String, Object> found = new LinkedHashMap<>();
        TextTable table = new TextTable("limit, ms", "count", "p50", "p90", "p99", "p99.9", "max");
        add(table, found, "fdatasync of 1 KiB", limits.sync(KIBI));
        add(table, found, "fdatasync of 64 KiB", limits.sync(64 * KIBI));
        add(table, found, "the same in a new file", limits.syncNew(64 * KIBI));
        add(table, found, "loopback round trip of 1 KiB", limits.loopback());
        add(table, found, "the same, answered when durable", limits.durableLoopback());
        add(table, found, "pipe round trip of 1 KiB", limits.pipe());
        if (hasBusyPoll) {
            add(table, found, "polled round trip of 1 KiB", limits.polledLoopback());
        }
        double bytesPerS = limits.sequentialBytesPerS();
        found.put("sequentialBytesPerS", bytesPerS);
        spec.commandLine().getOut().print(table.text());
        spec.commandLine().getOut().println("sequential write: " + NumberFormat.rate(bytesPerS / MEGA) + " MB/s");
        spec.commandLine().getOut().flush();
        if (json != null) {
            Map<String, Object> map = new LinkedHashMap<>();
            map.put("format", "epona-perf-limits/1");
            map.put("ratePerS", ratePerS);
            map.put("limits", found);
            map.put("machine", MachineDescription.describe(data));
            Files.createDirectories(json.toAbsolutePath().getParent());
            Files.writeString(json, JsonCodec.write(map));
        }
        return PerfExitCode.DONE;
    }

    private static void add(TextTable table, Map<String, Object> found, String name, Histogram histogram) {
        LatencySummary summary = LatencySummary.of(histogram);
        found.put(name, summary.shortMap());
        table.add(List.of(
                name,
                Long.toString(summary.count()),
                NumberFormat.percentileMs(histogram, 50),
                NumberFormat.percentileMs(histogram, 90),
                NumberFormat.percentileMs(histogram, 99),
                NumberFormat.percentileMs(histogram, 99.9),
                NumberFormat.ms(summary.maxNs())));
    }
}
