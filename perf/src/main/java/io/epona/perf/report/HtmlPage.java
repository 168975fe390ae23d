package io.epona.perf.report;

import java.util.List;

/** Builds a self-contained HTML page from its parts in order, and escapes their text. Not thread-safe. */
public final class HtmlPage {
    private static final String HEAD = """
            <!DOCTYPE html>
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <style>
            body{font-family:sans-serif;margin:2em auto;padding:0 1em;max-width:60em}
            svg{display:block;max-width:100%;height:auto;margin:1.5em 0}
            table{border-collapse:collapse}td,th{padding:.2em .8em;border-bottom:1px solid #ddd;text-align:right}
            td:first-child,th:first-child,.text td,.text th{text-align:left;vertical-align:top}
            .text td+td{overflow-wrap:anywhere}
            .warning{padding:.5em .8em;background:#fff0f0;border-left:4px solid #c00}
            </style>
            """;

    private final StringBuilder text = new StringBuilder(HEAD);

    /** @param title the heading of the page */
    public HtmlPage(String title) {
        element("title", "Epona perf: " + title).text.append("</head><body>\n");
        element("h1", title);
    }

    /** Adds the heading of a section. */
    public HtmlPage heading(String words) {
        return element("h2", words);
    }

    /** Adds a paragraph. */
    public HtmlPage paragraph(String words) {
        return element("p", words);
    }

    /** Adds a paragraph that stands out. */
    public HtmlPage warning(String words) {
        text.append("<p class=\"warning\">").append(SvgBuilder.escaped(words)).append("</p>\n");
        return this;
    }

    /** @param svg the markup of an image, which is not escaped */
    public HtmlPage image(String svg) {
        text.append(svg);
        return this;
    }

    /** @param hasFigures whether the columns after the first are right-aligned */
    public HtmlPage table(TextTable table, boolean hasFigures) {
        text.append(hasFigures ? "<table>\n" : "<table class=\"text\">\n");
        String cell = "th";
        for (List<String> row : table.rows()) {
            text.append("<tr>");
            for (String words : row) {
                element(cell, words);
            }
            text.append("</tr>\n");
            cell = "td";
        }
        text.append("</table>\n");
        return this;
    }

    private HtmlPage element(String name, String words) {
        text.append('<' + name + '>' + SvgBuilder.escaped(words) + "</" + name + ">\n");
        return this;
    }

    /** Returns the whole page. */
    public String end() {
        return text + "</body></html>\n";
    }
}
