package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.JsonCodec;
import io.epona.perf.result.LatencySummary;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Renders a comparison of results as a self-contained HTML page. */
public final class HtmlReport {
    private static final String HEAD = """
            <!DOCTYPE html>
            <html lang="en"><head><meta charset="utf-8"><title>Epona perf: comparison</title>
            <style>
            body{font-family:sans-serif;margin:2em auto;max-width:60em}
            table{border-collapse:collapse}td,th{padding:.2em .8em;border-bottom:1px solid #ddd;text-align:right}
            td:first-child,th:first-child{text-align:left}pre{background:#f6f6f6;padding:1em;overflow:auto}
            .bad{color:#c00;font-weight:bold}
            </style></head><body>
            <h1>Comparison</h1>
            """;

    private HtmlReport() {}

    /** Returns the page. The first result is the baseline. */
    public static String page(List<BenchmarkResult> results) {
        StringBuilder page = new StringBuilder(HEAD);
        results.stream()
                .filter(result -> !result.isQuotable())
                .forEach(result -> page.append("<p class=\"bad\">")
                        .append(SvgBuilder.escaped(
                                result.label() + ": " + result.caveat() + ": do not quote these figures"))
                        .append("</p>\n"));
        appendTable(page, results);
        Metric.all().stream()
                .filter(Metric::isRate)
                .filter(metric ->
                        results.stream().anyMatch(result -> metric.value().applyAsDouble(result) > 0))
                .forEach(metric -> page.append("<h2>")
                        .append(metric.name())
                        .append("</h2>\n")
                        .append(RateBarChart.svg(results, metric)));
        appendPlot(page, "Send latency by percentile", results, BenchmarkResult::sends);
        appendPlot(page, "End-to-end latency by percentile", results, BenchmarkResult::deliveries);
        for (BenchmarkResult result : results) {
            page.append("<h2>").append(SvgBuilder.escaped(result.label())).append("</h2>\n<p>");
            page.append(SvgBuilder.escaped(result.deliveryCheck().text())).append("</p>\n<pre>");
            page.append(SvgBuilder.escaped(JsonCodec.write(settings(result)))).append("</pre>\n");
        }
        return page.append("</body></html>\n").toString();
    }

    private static Map<String, Object> settings(BenchmarkResult result) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("startedAt", result.startedAt());
        map.put("arguments", result.arguments());
        map.put("workload", result.workload());
        map.put("provider", result.provider());
        map.put("broker", result.broker());
        map.put("machine", result.machine());
        return map;
    }

    private static void appendTable(StringBuilder page, List<BenchmarkResult> results) {
        page.append("<table>\n");
        boolean isHead = true;
        for (List<String> row : ResultComparison.table(results).rows()) {
            String cell = isHead ? "th" : "td";
            page.append("<tr>");
            row.forEach(words -> page.append('<').append(cell).append('>').append(SvgBuilder.escaped(words)));
            page.append("</tr>\n");
            isHead = false;
        }
        page.append("</table>\n");
    }

    private static void appendPlot(
            StringBuilder page,
            String title,
            List<BenchmarkResult> results,
            Function<BenchmarkResult, LatencySummary> of) {
        List<BenchmarkResult> filled =
                results.stream().filter(result -> of.apply(result).count() > 0).toList();
        if (!filled.isEmpty()) {
            page.append("<h2>").append(title).append("</h2>\n");
            page.append(new LatencyPercentilePlot(
                            filled.stream().map(BenchmarkResult::label).toList(),
                            filled.stream()
                                    .map(result -> of.apply(result).histogram())
                                    .toList(),
                            List.of())
                    .svg());
        }
    }
}
