package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.LatencySummary;
import java.util.List;

/** Formats the result of a run for a terminal. */
public final class BenchmarkTextReport {
    private BenchmarkTextReport() {}

    /** Returns the multi-line report. */
    public static String text(BenchmarkResult result) {
        TextTable latencies =
                new TextTable("latency, ms", "count", "mean", "p50", "p90", "p99", "p99.9", "p99.99", "max");
        latencies.add(row("send", result.sends()));
        if (result.deliveries().count() > 0) {
            latencies.add(row("end to end", result.deliveries()));
        }
        var rates = result.rates();
        StringBuilder text = new StringBuilder(result.label()).append('\n');
        text.append("sent ").append(FigureFormat.rate(rates.sentPerS())).append("/s");
        text.append(", received ")
                .append(FigureFormat.rate(rates.receivedPerS()))
                .append("/s");
        text.append(" over ")
                .append(FigureFormat.significant(rates.measuredS()))
                .append(" s");
        if (rates.drainedPerS() > 0) {
            text.append(", backlog drained at ")
                    .append(FigureFormat.rate(rates.drainedPerS()))
                    .append("/s");
        }
        text.append('\n');
        if (rates.isMissed()) {
            text.append("MISSED RATE: the schedule was ")
                    .append(FigureFormat.rate(rates.targetPerS()))
                    .append("/s; the provider could not keep up, so the latencies are not representative\n");
        }
        return text.append(latencies.text())
                .append(result.verification().text())
                .append('\n')
                .toString();
    }

    private static List<String> row(String name, LatencySummary summary) {
        return List.of(
                name,
                Long.toString(summary.count()),
                FigureFormat.ms(summary.meanNs()),
                FigureFormat.ms(summary.p50Ns()),
                FigureFormat.ms(summary.p90Ns()),
                FigureFormat.ms(summary.p99Ns()),
                FigureFormat.ms(summary.p999Ns()),
                FigureFormat.ms(summary.p9999Ns()),
                FigureFormat.ms(summary.maxNs()));
    }
}
