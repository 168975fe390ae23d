package io.epona.perf.table;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The settings for measuring the benchmark table.
 *
 * @param rows row numbers or ids; if empty, all rows
 * @param peers the providers to compare Epona with; the first determines the open-loop rates
 * @param rounds runs per contender and row
 * @param warmupS warm-up seconds per run
 * @param durationS measured seconds per run
 * @param isTimeSliced whether to time-slice the contenders where possible; durations then count each one's own slices
 * @param rates open-loop rates by row, instead of half of the peer's maximum
 * @param data the data directory for brokers
 * @param out the output directory
 */
public record BenchmarkTableSettings(
        List<String> rows,
        List<String> peers,
        int rounds,
        double warmupS,
        double durationS,
        boolean isTimeSliced,
        Map<String, Double> rates,
        Path data,
        Path out) {
    /** Makes defensive copies. */
    public BenchmarkTableSettings {
        rows = List.copyOf(rows);
        peers = List.copyOf(peers);
        rates = Map.copyOf(rates);
    }

    /** Returns these settings with warm-up and duration multiplied by the factor. */
    BenchmarkTableSettings withTimes(int factor) {
        return new BenchmarkTableSettings(
                rows, peers, rounds, warmupS * factor, durationS * factor, isTimeSliced, rates, data, out);
    }

    /** A command that measures a row with a provider. */
    List<String> command(BenchmarkTableRow row, String provider, String label, List<String> further) {
        List<String> command = new ArrayList<>(List.of(row.command(), "--provider", provider));
        command.addAll(List.of("--data", data.toString(), "--duration", Double.toString(durationS)));
        if (row.command().equals(BenchmarkTableRow.RUN)) {
            command.addAll(List.of("--warmup", Double.toString(warmupS), "--label", label));
        } else {
            command.addAll(List.of("--settle", Double.toString(warmupS)));
        }
        command.addAll(row.arguments());
        command.addAll(further);
        return command;
    }
}
