package io.epona.perf.report;

import java.util.List;
import java.util.Locale;

/** Builds an SVG image from elements in drawing order. */
final class SvgBuilder {
    private static final List<String> COLOURS =
            List.of("#1f6feb", "#d9480f", "#2b8a3e", "#862e9c", "#c2255c", "#495057", "#0b7285", "#e67700");

    private final StringBuilder text = new StringBuilder();

    SvgBuilder(int width, int height) {
        text.append(String.format(
                Locale.ROOT,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\" height=\"%d\""
                        + " font-family=\"sans-serif\" font-size=\"12\">%n",
                width,
                height,
                width,
                height));
    }

    /** A colour for the n-th result. */
    static String colour(int index) {
        return COLOURS.get(index % COLOURS.size());
    }

    SvgBuilder line(double x1, double y1, double x2, double y2, String colour) {
        text.append(String.format(
                Locale.ROOT,
                "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"%s\"/>%n",
                x1,
                y1,
                x2,
                y2,
                colour));
        return this;
    }

    SvgBuilder polyline(List<double[]> points, String colour) {
        return polyline(points, colour, false);
    }

    /** @param points pairs of x and y */
    SvgBuilder polyline(List<double[]> points, String colour, boolean isDashed) {
        text.append("<polyline fill=\"none\" stroke-width=\"2\" stroke-linejoin=\"round\" stroke=\"")
                .append(colour)
                .append(isDashed ? "\" stroke-dasharray=\"5 4" : "")
                .append("\" points=\"");
        points.forEach(point -> text.append(String.format(Locale.ROOT, "%.1f,%.1f ", point[0], point[1])));
        text.append("\"/>\n");
        return this;
    }

    SvgBuilder dot(double x, double y, String colour) {
        text.append(
                String.format(Locale.ROOT, "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\" fill=\"%s\"/>%n", x, y, colour));
        return this;
    }

    SvgBuilder bar(double x, double y, double width, double height, String colour) {
        text.append(String.format(
                Locale.ROOT,
                "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"/>%n",
                x,
                y,
                width,
                height,
                colour));
        return this;
    }

    /** @param anchor start, middle or end: which part of the text is at x */
    SvgBuilder label(double x, double y, String anchor, String words) {
        text.append(String.format(
                Locale.ROOT,
                "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>%n",
                x,
                y,
                anchor,
                escaped(words)));
        return this;
    }

    String end() {
        return text + "</svg>\n";
    }

    /** Escapes text for use in elements and attributes. */
    static String escaped(String words) {
        return words.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
