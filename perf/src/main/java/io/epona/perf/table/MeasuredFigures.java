package io.epona.perf.table;

import io.epona.perf.report.Metric;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.JsonCodec;
import io.epona.perf.result.JsonFieldReader;
import io.epona.perf.result.WarmUpResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The figures of one measurement: rates per second, latencies in milliseconds, and others in the unit given in their
 * name.
 *
 * @param caveat why the figures must not be quoted; empty if they may
 * @param conditions how the figures were obtained
 * @param thin the percentiles of too few latencies, which tables omit
 */
record MeasuredFigures(
        Map<String, Double> figures, String caveat, MeasurementConditions conditions, List<String> thin) {
    /**
     * The conditions of a measurement, as text for the table; each is empty if it is not known.
     *
     * @param provider the provider's version and settings
     * @param durability what it had made durable when it confirmed a send
     * @param warmUp the length of the warm-up, and whether it was cut short
     */
    record MeasurementConditions(String provider, String durability, String warmUp) {
        boolean isDisturbedBySteal() {
            return warmUp.endsWith(WarmUpResult.STEAL_REMARK_END);
        }

        static MeasurementConditions of(BenchmarkResult result) {
            String version =
                    result.provider().get("settings") instanceof Map<?, ?> settings && settings.containsKey("version")
                            ? " (version " + settings.get("version") + ")"
                            : "";
            return new MeasurementConditions(
                    result.provider().getOrDefault("description", "") + version,
                    result.durability(),
                    Math.round(result.warmUp().seconds())
                            + (result.warmUp().isCutShort() ? ", not steady" : "")
                            + result.warmUp().stealRemark());
        }
    }

    MeasuredFigures(Map<String, Double> figures, String caveat, MeasurementConditions conditions) {
        this(figures, caveat, conditions, List.of());
    }

    /** For figures whose conditions are not known. */
    MeasuredFigures(Map<String, Double> figures, String caveat) {
        this(figures, caveat, new MeasurementConditions("", "", ""));
    }

    /** A measurement that produced no result. */
    static MeasuredFigures failed(String reason) {
        return new MeasuredFigures(Map.of(), reason);
    }

    /** Reads the result that the command wrote; if there is none, the measurement has failed for the given reason. */
    static MeasuredFigures read(String command, Path file, String failure) throws IOException {
        if (!Files.exists(file)) {
            return failed(failure);
        }
        JsonFieldReader fields = new JsonFieldReader(file.toString(), JsonCodec.readFile(file));
        return command.equals(TableRow.RUN) ? of(BenchmarkResult.of(fields)) : ofFootprint(fields);
    }

    static MeasuredFigures of(BenchmarkResult result) {
        Map<String, Double> figures = new LinkedHashMap<>();
        for (Metric metric : Metric.all()) {
            figures.put(metric.name(), metric.value().applyAsDouble(result));
        }
        List<String> thin = Metric.all().stream()
                .filter(metric -> metric.isThin().test(result))
                .map(Metric::name)
                .toList();
        return new MeasuredFigures(figures, result.caveat(), MeasurementConditions.of(result), thin);
    }

    /**
     * Scales the rates of a time-sliced measurement, which ran for only {@code 1/factor} of the elapsed time.
     *
     * @param areLatenciesValid whether to keep the latencies
     */
    MeasuredFigures ofPart(int factor, boolean areLatenciesValid) {
        Map<String, Double> kept = new LinkedHashMap<>();
        figures.forEach((name, value) -> {
            if (MedianAndRange.isRate(name)) {
                kept.put(name, value * factor);
            } else if (areLatenciesValid || !name.endsWith(", ms")) {
                kept.put(name, value);
            }
        });
        // The other processes were the measurements that ran while this one was suspended.
        return new MeasuredFigures(kept, caveat.equals(BenchmarkResult.OVERLOADED) ? "" : caveat, conditions, thin);
    }

    Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("figures", figures);
        map.put("mark", caveat);
        map.put("provider", conditions.provider);
        map.put("durability", conditions.durability);
        map.put("warmUp", conditions.warmUp);
        map.put("thin", thin);
        return map;
    }

    /** Reads what {@link #toMap} wrote. */
    static MeasuredFigures ofMap(JsonFieldReader fields) {
        return new MeasuredFigures(
                numbers(fields.object("figures")),
                fields.text("mark"),
                new MeasurementConditions(fields.text("provider"), fields.text("durability"), fields.text("warmUp")),
                fields.has("thin") ? fields.texts("thin") : List.of());
    }

    private static MeasuredFigures ofFootprint(JsonFieldReader fields) {
        return new MeasuredFigures(numbers(fields.object("figures")), "");
    }

    private static Map<String, Double> numbers(JsonFieldReader all) {
        Map<String, Double> figures = new LinkedHashMap<>();
        all.map().keySet().forEach(name -> figures.put(name, all.number(name)));
        return figures;
    }
}
