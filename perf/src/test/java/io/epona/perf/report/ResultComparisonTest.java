package io.epona.perf.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.SampleResults;
import io.epona.perf.result.Throughput;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ResultComparisonTest {
    private final BenchmarkResult baseline = SampleResults.of("peer", 1_000, 1_000_000, 4_000_000);
    private final BenchmarkResult other = SampleResults.of("epona <b>", 3_500, 500_000, 1_000_000);

    private static String line(String table, String start) {
        return table.lines().filter(line -> line.startsWith(start)).findFirst().orElseThrow();
    }

    @Test
    void shouldGiveRatiosToTheFirst() {
        String table = ResultComparison.table(List.of(baseline, other)).text();

        assertTrue(line(table, "sent/s").matches(".* 1,000\\s+3,500 \\(3\\.50\\)"), table);
        assertTrue(line(table, "send p50, ms").matches(".* 1\\.00\\s+0\\.500 \\(0\\.500\\)"), table);
        assertTrue(line(table, "end to end max, ms").endsWith("(0.250)"), table);
    }

    @Test
    void shouldOmitFiguresThatNoResultHas() {
        assertFalse(ResultComparison.table(List.of(baseline, other)).text().contains("drained"));
    }

    @Test
    void shouldOmitAPercentileWithTooFewLatencies() {
        Histogram latencies = new Histogram(3);
        latencies.recordValueWithCount(1_000_000, 9_999);
        BenchmarkResult few = SampleResults.of("few", baseline.throughput(), latencies);

        String table = ResultComparison.table(List.of(baseline, few)).text();

        assertTrue(line(table, "send p99, ms").endsWith("1.00 (0.250)"), table);
        assertTrue(line(table, "send p99.9, ms").endsWith(" - (-)"), table);
    }

    @Test
    void shouldMarkAMissedRate() {
        BenchmarkResult missed = SampleResults.of("slow", new Throughput(2_000, 1_000, 1_000, 0, 10), 1_000);

        assertTrue(ResultComparison.table(List.of(baseline, missed)).text().contains("MISSED RATE"));
        assertTrue(HtmlReport.page(List.of(baseline, missed)).contains("slow: MISSED RATE"));
    }

    @Test
    void shouldDrawWellFormedChartsInOneFile() throws Exception {
        String page = HtmlReport.page(List.of(baseline, other, SampleResults.of("empty", 5)));

        int pictures = 0;
        for (int start = page.indexOf("<svg"); start >= 0; start = page.indexOf("<svg", start + 1)) {
            String svg = page.substring(start, page.indexOf("</svg>", start) + "</svg>".length());
            DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)));
            assertFalse(svg.contains("NaN") || svg.contains("Infinity"), svg);
            pictures++;
        }
        assertEquals(4, pictures);
        assertTrue(page.contains("epona &lt;b&gt;") && !page.contains("<b>"), "labels are escaped");
        assertFalse(page.replace("http://www.w3.org/2000/svg", "").contains("http"), "nothing is loaded");
    }

    @Test
    void shouldKeepLongNamesAndWarningsInsideThePlot() {
        String warning = "OVERLOADED: " + "other processes took the CPU time, ".repeat(9) + "x".repeat(200) + " end";
        List<LatencyCurve> curves = List.of(LatencyCurve.empty("n".repeat(150)).add(baseline));

        for (String svg : List.of(
                LatencyPercentilePlot.svg(curves, List.of(warning)), LatencyTimePlot.svg(curves, List.of(warning)))) {
            int height = Integer.parseInt(svg.replaceFirst("(?s).*? height=\"(\\d+).*", "$1"));
            Pattern.compile("y=\"([\\d.]+)\"[^>]*>([^<]*)</text>")
                    .matcher(svg)
                    .results()
                    .forEach(text -> assertTrue(
                            Double.parseDouble(text.group(1)) < height
                                    && text.group(2).length() < 100,
                            text.group()));
            assertTrue(svg.contains(" end</text>"), svg);
        }
    }

    @Test
    void shouldSayWhenTheLongestLatencyEnded() {
        String svg = LatencyTimePlot.svg(List.of(LatencyCurve.empty("peer").add(baseline)), List.of());

        assertTrue(svg.contains("peer: the longest latency, 4.00 ms, ended at about 1970-01-01T00:00:01Z."), svg);
    }

    @Test
    void shouldWriteTablesForTerminalsAndMarkdown() {
        TextTable table = new TextTable("a", "bb");
        table.add(List.of("long", "1"));

        assertEquals("a     bb\nlong   1\n", table.text());
        assertEquals("| a | bb |\n|---|---:|\n| long | 1 |\n", table.markdown());
    }
}
