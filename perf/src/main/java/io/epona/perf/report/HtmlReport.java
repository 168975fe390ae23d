package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Renders one result, or a comparison of several, as an HTML page. */
public final class HtmlReport {
    private HtmlReport() {}

    /** Returns the page. The first result is the baseline. */
    public static String page(List<BenchmarkResult> results) {
        HtmlPage page = new HtmlPage(results.size() == 1 ? results.getFirst().label() : "Comparison");
        ResultComparison.warnings(results).forEach(page::warning);
        results.forEach(result -> TextReport.warnings(result).forEach(page::warning));
        page.table(ResultComparison.table(results), true);
        List<LatencyCurve> curves = results.stream()
                .map(result -> LatencyCurve.empty(result.label()).add(result))
                .toList();
        page.heading("Latency").image(LatencyPercentilePlot.svg(curves, List.of()));
        if (results.stream().anyMatch(result -> !result.seconds().isEmpty())) {
            page.image(LatencyTimePlot.svg(curves, List.of()));
        }
        for (Metric metric : Metric.all()) {
            if (results.size() > 1
                    && metric.isRate()
                    && results.stream().anyMatch(result -> metric.value().applyAsDouble(result) > 0)) {
                page.heading(metric.name()).image(RateBarChart.svg(results, metric));
            }
        }
        return page.heading("Conditions").table(conditions(results), false).end();
    }

    private static TextTable conditions(List<BenchmarkResult> results) {
        Map<String, Function<BenchmarkResult, Object>> rows = new LinkedHashMap<>();
        rows.put("started", BenchmarkResult::startedAt);
        rows.put("command", result -> "epona perf " + String.join(" ", result.arguments()));
        rows.put(
                "broker",
                result -> result.provider()
                        .getOrDefault("description", result.provider().get("class")));
        rows.put("URL", result -> result.provider().get("url"));
        rows.put("durable when confirmed", BenchmarkResult::durability);
        rows.put("verification", result -> result.deliveryCheck().text());
        rows.put(
                "processor",
                result ->
                        result.machine().get("cpus") + " x " + result.machine().get("cpu"));
        rows.put("file system", result -> result.machine().get("fileSystem"));
        rows.put("JVM", result -> result.machine().get("jdk"));
        TextTable table = ResultComparison.emptyTable(results);
        rows.forEach((name, value) -> table.add(Stream.concat(
                        Stream.of(name), results.stream().map(result -> Objects.toString(value.apply(result), "-")))
                .toList()));
        return table;
    }
}
