package io.epona.perf.cli;

import static io.epona.perf.cli.PerfCommandException.require;

import io.epona.perf.idiom.IdiomBenchmark;
import io.epona.perf.idiom.IdiomReport;
import io.epona.perf.idiom.IdiomResult;
import io.epona.perf.idiom.IdiomRow;
import io.epona.perf.idiom.IdiomSizes;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProviderPreset;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code idioms} command: compares JMS providers on the call sequences of ordinary applications. */
@Command(
        name = "idioms",
        sortOptions = false,
        description =
                "Compares JMS providers on the call sequences of ordinary applications, such as a session per"
                        + " send, request and reply, XA and selectors, or on single features. Prints medians, ranges and the lead over each peer.")
final class IdiomsBenchmarkCommand implements Callable<Integer> {
    private static final int MAX_SCALE = 100;
    private static final int MAX_S = 86_400;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Mixin
    private DelayOptions delays;

    @Option(
            names = "--peers",
            paramLabel = "NAME[?OPTIONS]",
            split = ",",
            defaultValue = "artemis-best",
            description = "Presets to compare with, and their URL options, or none (default: ${DEFAULT-VALUE}).")
    private List<String> peers;

    @Option(
            names = "--rows",
            paramLabel = "IDIOM",
            split = ",",
            defaultValue = "applications",
            description = "Idioms from --list, or the groups applications and features (default: ${DEFAULT-VALUE}).")
    private List<String> idioms;

    @Option(names = "--list", description = "List the idioms and exit.")
    private boolean isList;

    @Option(
            names = "--variant",
            paramLabel = "IDIOM?OPTIONS",
            description = "A further row, in which the first provider has these URL options; may be repeated.")
    private List<String> variants = new ArrayList<>();

    @Option(
            names = "--scale",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Multiplies the 500 selectors or queues, and the 20,000 stale replies (default: ${DEFAULT-VALUE}).")
    private int scale;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Measurements per idiom and provider (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--broker-warmup",
            paramLabel = "S",
            defaultValue = "60",
            description = "Warm-up seconds before the first idiom (default: ${DEFAULT-VALUE}).")
    private double brokerWarmupS;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "20",
            description = "Warm-up seconds of each idiom (default: ${DEFAULT-VALUE}).")
    private double warmupS;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "3",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private double durationS;

    @Mixin
    private OutputOptions output;

    @Override
    public Integer call() throws Exception {
        if (isList) {
            print(spec.commandLine().getOut(), String.join("\n", IdiomRow.idiomIds()));
            return PerfExitCode.DONE;
        }
        require(scale >= 1 && scale <= MAX_SCALE, "scale=" + scale + " allowed=1.." + MAX_SCALE);
        require(rounds >= 1, "rounds=" + rounds + " minimum=1");
        requireSeconds("broker-warmup", brokerWarmupS);
        requireSeconds("warmup", warmupS);
        requireSeconds("duration", durationS);
        target.delayBy(delays);
        omitUnavailableDefaultPeer();
        return openAndCompare(rows(), contenders(), new ArrayList<>());
    }

    private static void requireSeconds(String option, double valueS) throws PerfCommandException {
        require(valueS >= 0 && valueS <= MAX_S, option + "=" + valueS + " allowed=0.." + MAX_S);
    }

    private List<IdiomRow> rows() throws PerfCommandException {
        List<String> ids = new ArrayList<>(idioms);
        ids.addAll(variants);
        try {
            return ids.stream()
                    .flatMap(id -> IdiomRow.parse(id).stream())
                    .distinct()
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new PerfCommandException(PerfExitCode.USAGE, e.getMessage(), e);
        }
    }

    /** A peer's jars come through Maven, which an installation need not have. */
    private void omitUnavailableDefaultPeer() {
        if (!spec.commandLine().getParseResult().hasMatchedOption("--peers")) {
            try {
                PresetRegistry.named(peers.getFirst()).jars();
            } catch (ProviderException e) {
                print(spec.commandLine().getErr(), "measuring without " + peers.getFirst() + ": " + e.getMessage());
                peers = List.of("none");
            }
        }
    }

    private List<String> peers() {
        return peers.equals(List.of("none")) ? List.of() : peers;
    }

    private List<TargetOptions> contenders() throws PerfCommandException, ProviderException {
        List<TargetOptions> contenders = new ArrayList<>(List.of(target));
        for (String peer : peers()) {
            List<String> parts = List.of(peer.split("\\?", 2));
            contenders.add(target.peer(parts.getFirst(), parts.subList(1, parts.size())));
        }
        for (TargetOptions contender : contenders) {
            ProviderPreset preset = contender.preset();
            if (!preset.isJms()) {
                throw new PerfCommandException(
                        PerfExitCode.USAGE, "the idioms need a JMS provider: provider=" + preset.name(), null);
            }
        }
        return contenders;
    }

    /** Opens the contenders recursively, so that each one is closed whatever happens to the others. */
    private int openAndCompare(List<IdiomRow> rows, List<TargetOptions> contenders, List<BenchmarkTarget> opened)
            throws Exception {
        if (opened.size() == contenders.size()) {
            return compare(rows, opened);
        }
        try (BenchmarkTarget next = contenders.get(opened.size()).open()) {
            // A wrong address or option ends the command here, instead of failing every row.
            next.connector(false).connect().close();
            opened.add(next);
            return openAndCompare(rows, contenders, opened);
        }
    }

    private int compare(List<IdiomRow> rows, List<BenchmarkTarget> targets) throws IOException, InterruptedException {
        List<String> names = new ArrayList<>(peers());
        names.add(0, targets.getFirst().name());
        Map<String, Object> provider = new LinkedHashMap<>(targets.getFirst().describe());
        provider.put(
                "peers", targets.stream().skip(1).map(BenchmarkTarget::describe).toList());
        IdiomReport report = new IdiomReport(names);
        IdiomBenchmark benchmark = new IdiomBenchmark(targets, IdiomSizes.scaled(scale));
        if (brokerWarmupS > 0) {
            print(spec.commandLine().getErr(), "warming up " + String.join(", ", names));
            benchmark.warmUpBrokers(ns(brokerWarmupS));
        }
        for (IdiomRow row : rows) {
            List<IdiomResult> results = benchmark.measure(row, ns(warmupS), ns(durationS), rounds);
            if (targets.stream().anyMatch(BenchmarkTarget::isInterrupted)) {
                throw new InterruptedException("the measurement was interrupted");
            }
            print(spec.commandLine().getErr(), report.add(row, results));
            // After each row, so that an interrupted benchmark leaves what it has measured.
            output.write("epona-perf-idioms/1", spec, report.figures(), provider, target.data());
        }
        print(spec.commandLine().getOut(), report.text().stripTrailing());
        return report.hasFailures() ? PerfExitCode.NOT_VERIFIED : PerfExitCode.DONE;
    }

    private static long ns(double s) {
        return Math.round(s * 1e9);
    }

    private static void print(PrintWriter writer, String text) {
        writer.println(text);
        writer.flush();
    }
}
