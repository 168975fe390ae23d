package io.epona.perf.table;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The settings for measuring the benchmark table.
 *
 * @param rows row numbers or ids; if empty, all rows
 * @param peers the providers to compare Epona with, or null for each row's default; the first determines the open-loop
 *     rates. A row with contenders of its own keeps only those that are named
 * @param rounds measurements per contender and row
 * @param times the lengths of a measurement
 * @param isTimeSliced whether to time-slice the contenders where possible; durations then count each one's own slices
 * @param rates open-loop rates by row, instead of half of the peer's maximum
 * @param paths the directories and programs
 * @param isResumed whether to keep the measurements that the output directory already has
 */
public record TableSettings(
        List<String> rows,
        List<String> peers,
        int rounds,
        MeasurementLengths times,
        boolean isTimeSliced,
        Map<String, Double> rates,
        TablePaths paths,
        boolean isResumed) {
    /** The provider to which the goals apply. */
    static final String OWN = "epona";

    /** Joins a preset and a baseline's directory name to the name of a contender. */
    private static final String AT = "@";

    private static final List<String> DEFAULT_PEERS = List.of("artemis-best");

    /**
     * The lengths of a measurement, in seconds.
     *
     * @param warmupS the warm-up; with {@code maxWarmupS} its minimum; null to warm up until the rate is steady
     * @param maxWarmupS the limit for a warm-up that waits for a steady rate, or null for the default
     * @param durationS the measured interval
     */
    public record MeasurementLengths(Double warmupS, Double maxWarmupS, double durationS) {
        private static final double MIN_WARMUP_S = 4;
        /** Where a steady rate cannot be detected: under time slicing, and on an idle broker. */
        private static final double FIXED_WARMUP_S = 15;

        boolean isFixed() {
            return warmupS != null && maxWarmupS == null;
        }

        double minWarmupS() {
            return warmupS != null ? warmupS : maxWarmupS == null ? MIN_WARMUP_S : Math.min(MIN_WARMUP_S, maxWarmupS);
        }

        double fixedWarmupS() {
            return warmupS == null ? FIXED_WARMUP_S : warmupS;
        }

        /** The lengths for a measurement that has only {@code 1/count} of the time. */
        MeasurementLengths timeSliced(int count) {
            return new MeasurementLengths(fixedWarmupS() * count, null, durationS * count);
        }

        /** The options of {@code run}, with a limit for the warm-up that applies unless one was given. */
        List<String> options(double defaultMaxWarmupS) {
            if (isFixed()) {
                return List.of("--duration", Double.toString(durationS), "--warmup", warmupS.toString());
            }
            double mostS = maxWarmupS == null ? defaultMaxWarmupS : maxWarmupS;

            return List.of(
                    "--duration",
                    Double.toString(durationS),
                    "--warmup",
                    Double.toString(minWarmupS()),
                    "--max-warmup",
                    Double.toString(mostS));
        }
    }

    /**
     * The directories and programs.
     *
     * @param data the data directory for brokers
     * @param out the output directory
     * @param rabbitMq the {@code rabbitmq-server}, or null for the one on the PATH
     * @param baselines other built checkouts of Epona, which run beside this one
     */
    public record TablePaths(Path data, Path out, Path rabbitMq, List<Path> baselines) {
        /** @throws IllegalArgumentException if the baselines' directories cannot be told apart by name */
        public TablePaths {
            baselines = baselines.stream()
                    .map(baseline -> baseline.toAbsolutePath().normalize())
                    .toList();
            if (baselines.stream().map(Path::getFileName).distinct().count() < baselines.size()) {
                throw new IllegalArgumentException("baselines need different directory names: baselines=" + baselines);
            }
        }
    }

    /** Makes defensive copies. */
    public TableSettings {
        rows = List.copyOf(rows);
        peers = peers == null ? null : List.copyOf(peers);
        rates = Map.copyOf(rates);
    }

    /** The providers that run a row: Epona, its peers, and then its baselines, such as {@code epona-os@previous}. */
    List<String> providers(TableRow row) {
        List<String> providers = new ArrayList<>(presets(row));
        paths.baselines.forEach(baseline -> providers.add(providers.getFirst() + AT + baseline.getFileName()));
        return providers;
    }

    /** Whether a provider is another build of Epona. */
    static boolean isBaseline(String provider) {
        return provider.contains(AT);
    }

    private List<String> presets(TableRow row) {
        if (!row.isInSeries()) {
            return Stream.concat(Stream.of(OWN), (peers == null ? DEFAULT_PEERS : peers).stream())
                    .distinct()
                    .toList();
        }
        return row.providers().stream()
                .filter(name -> name.equals(row.providers().getFirst()) || peers == null || peers.contains(name))
                .toList();
    }

    /** The start of a command that measures a provider. */
    List<String> command(String name, String provider) {
        String preset = provider.split(AT)[0];
        List<String> command = new ArrayList<>(List.of(name, "--provider", preset, "--data", paths.data.toString()));
        for (Path baseline : paths.baselines) {
            if (provider.equals(preset + AT + baseline.getFileName())) {
                command.addAll(List.of("--epona", baseline.toString()));
            }
        }
        if (paths.rabbitMq != null && provider.startsWith("rabbitmq")) {
            command.addAll(List.of("--rabbitmq", paths.rabbitMq.toString()));
        }
        return command;
    }
}
