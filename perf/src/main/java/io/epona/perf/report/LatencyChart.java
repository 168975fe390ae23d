package io.epona.perf.report;

import java.math.BigDecimal;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * What the latency plots share: a title, a logarithmic axis of milliseconds, and below it a legend and a caption that
 * wrap, so that the image grows with them. Each curve has a colour. Its sends are a solid line, and its end-to-end
 * latencies a dashed one. Single-use and not thread-safe.
 */
final class LatencyChart {
    private static final int WIDTH = 760;
    private static final int LEFT = 60;
    private static final int RIGHT = WIDTH - 36;
    private static final int TOP = 44;
    private static final int BOTTOM = 340;
    private static final int LINE = 18;
    private static final int SAMPLE_WIDTH = 28;
    /** So many characters fit on a line in any common sans-serif font. */
    private static final int LINE_LENGTH = 92;

    private static final Pattern WRAPPED =
            Pattern.compile("(.{1," + LINE_LENGTH + "})(?: +|$)|(.{" + LINE_LENGTH + "})");
    private static final String GRID = "#ddd";
    private static final String BLACK = "#000";

    private final SvgBuilder svg;
    private final int lowDecade;
    private final int highDecade;
    private int nextLineY = BOTTOM + 3 * LINE + LINE / 2;

    /** @param latenciesNs all that will be drawn, or their extremes */
    LatencyChart(
            String title, String axisTitle, LongStream latenciesNs, List<LatencyCurve> curves, List<String> caption) {
        LongSummaryStatistics range = latenciesNs.filter(ns -> ns > 0).summaryStatistics();
        lowDecade = range.getCount() == 0 ? 6 : (int) Math.floor(Math.log10(range.getMin()));
        highDecade = Math.max(lowDecade + 1, (int) Math.ceil(Math.log10(Math.max(1, range.getMax()))));
        int lineCount = 1
                + Stream.concat(curves.stream().map(LatencyCurve::name), caption.stream())
                        .mapToInt(text -> wrap(text).size())
                        .sum();
        int height = nextLineY + lineCount * LINE;
        svg = new SvgBuilder(WIDTH, height).bar(0, 0, WIDTH, height, "#fff");
        svg.label(WIDTH / 2.0, LINE, "middle", title).label(LEFT - 6, TOP - LINE, "end", "ms");
        svg.label((LEFT + RIGHT) / 2.0, BOTTOM + 2 * LINE, "middle", axisTitle);
        for (int decade = lowDecade; decade <= highDecade; decade++) {
            double ns = Math.pow(10, decade);
            String ms = BigDecimal.ONE.movePointRight(decade - 6).toPlainString();
            svg.line(LEFT, y(ns), RIGHT, y(ns), GRID).label(LEFT - 6, y(ns) + 4, "end", ms);
        }
        drawLegend(curves);
        caption.forEach(text -> drawText(LEFT, text));
    }

    private static List<String> wrap(String text) {
        return WRAPPED.matcher(text).results().map(line -> line.group().strip()).toList();
    }

    private void drawLegend(List<LatencyCurve> curves) {
        drawSample(LEFT, BLACK, false);
        svg.label(LEFT + SAMPLE_WIDTH + 6, nextLineY, "start", "send");
        drawSample(LEFT + 100, BLACK, true);
        drawText(LEFT + 100 + SAMPLE_WIDTH + 6, "end to end");
        for (int i = 0; i < curves.size(); i++) {
            svg.bar(LEFT, nextLineY - 10, SAMPLE_WIDTH, 12, SvgBuilder.colour(i));
            drawText(LEFT + SAMPLE_WIDTH + 6, curves.get(i).name());
        }
    }

    private void drawSample(int x, String colour, boolean isDashed) {
        List<double[]> ends = List.of(new double[] {x, nextLineY - 4}, new double[] {x + SAMPLE_WIDTH, nextLineY - 4});
        svg.polyline(ends, colour, isDashed);
    }

    private void drawText(int x, String text) {
        for (String line : wrap(text)) {
            svg.label(x, nextLineY, "start", line);
            nextLineY += LINE;
        }
    }

    /** @param share the position on the horizontal axis, from 0 to 1 */
    void mark(double share, String label) {
        svg.line(x(share), TOP, x(share), BOTTOM, GRID).label(x(share), BOTTOM + LINE, "middle", label);
    }

    /** @param points pairs of a position as for {@link #mark}, and nanoseconds */
    void draw(int curve, boolean isEndToEnd, List<double[]> points) {
        List<double[]> placed = points.stream()
                .map(point -> new double[] {x(point[0]), y(point[1])})
                .toList();
        if (placed.size() == 1) {
            svg.dot(placed.getFirst()[0], placed.getFirst()[1], SvgBuilder.colour(curve));
        } else if (!placed.isEmpty()) {
            svg.polyline(placed, SvgBuilder.colour(curve), isEndToEnd);
        }
    }

    String end() {
        return svg.end();
    }

    private static double x(double share) {
        return LEFT + share * (RIGHT - LEFT);
    }

    private double y(double ns) {
        double share = (Math.log10(Math.max(1, ns)) - lowDecade) / (highDecade - lowDecade);
        return BOTTOM - Math.max(0, share) * (BOTTOM - TOP);
    }
}
