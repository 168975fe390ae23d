package io.epona.perf.report;

import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Plots latency against throughput, one line per provider, with both axes logarithmic. */
public final class LatencyThroughputPlot {
    private static final int WIDTH = 760;
    private static final int HEIGHT = 420;
    private static final int LEFT = 70;
    private static final int RIGHT = 170;
    private static final int TOP = 50;
    private static final int BOTTOM = 50;
    private static final int LINE = 18;
    private static final String GREY = "#ddd";

    private LatencyThroughputPlot() {}

    /**
     * One measurement.
     *
     * @param ratePerS messages per second; positive
     * @param latencyMs its latency; positive
     */
    public record PlotPoint(double ratePerS, double latencyMs) {}

    /** A logarithmic axis over whole decades, from one coordinate to another. */
    private record Axis(int lowDecade, int highDecade, double from, double to) {
        static Axis over(DoubleSummaryStatistics values, double from, double to) {
            int low = (int) Math.floor(Math.log10(values.getMin()));
            return new Axis(low, Math.max(low + 1, (int) Math.ceil(Math.log10(values.getMax()))), from, to);
        }

        double at(double value) {
            return from + (Math.log10(value) - lowDecade) / (highDecade - lowDecade) * (to - from);
        }

        List<Double> ticks() {
            return IntStream.rangeClosed(lowDecade, highDecade)
                    .mapToObj(decade -> Math.pow(10, decade))
                    .toList();
        }
    }

    /**
     * Returns the SVG image.
     *
     * @param latency the name of the latency, with its unit
     * @param lines the points by provider, in the order to connect them; at least one point in all
     */
    public static String svg(String title, String latency, Map<String, List<PlotPoint>> lines) {
        List<PlotPoint> all = lines.values().stream().flatMap(List::stream).toList();
        Axis x = Axis.over(all.stream().mapToDouble(PlotPoint::ratePerS).summaryStatistics(), LEFT, WIDTH - RIGHT);
        Axis y = Axis.over(all.stream().mapToDouble(PlotPoint::latencyMs).summaryStatistics(), HEIGHT - BOTTOM, TOP);
        // An opaque background keeps the text readable on a dark page.
        SvgBuilder svg = new SvgBuilder(WIDTH, HEIGHT).bar(0, 0, WIDTH, HEIGHT, "#fff");
        svg.label(WIDTH / 2.0, LINE, "middle", title)
                .label(LINE, TOP - 12, "start", latency)
                .label((x.from + x.to) / 2, HEIGHT - 12, "middle", "messages received per second");
        for (double tick : x.ticks()) {
            svg.line(x.at(tick), y.from, x.at(tick), y.to, GREY)
                    .label(x.at(tick), y.from + LINE, "middle", tickText(tick));
        }
        for (double tick : y.ticks()) {
            svg.line(x.from, y.at(tick), x.to, y.at(tick), GREY)
                    .label(x.from - 6, y.at(tick) + 4, "end", tickText(tick));
        }
        int index = 0;
        for (Map.Entry<String, List<PlotPoint>> line : lines.entrySet()) {
            String colour = SvgBuilder.colour(index++);
            List<double[]> points = line.getValue().stream()
                    .map(point -> new double[] {x.at(point.ratePerS), y.at(point.latencyMs)})
                    .toList();
            points.forEach(point -> svg.dot(point[0], point[1], colour));
            svg.polyline(points, colour)
                    .bar(x.to + 12, TOP + index * LINE - 10, 12, 12, colour)
                    .label(x.to + 30, TOP + index * LINE, "start", line.getKey());
        }
        return svg.end();
    }

    private static String tickText(double tick) {
        return new DecimalFormat("#,##0.######", DecimalFormatSymbols.getInstance(Locale.ROOT)).format(tick);
    }
}
