// Charts of the last hour, from the samples that the broker keeps.
import { callApi } from "./api.js";
import { count, duration, h, timeZone } from "./page.js";

const HEIGHT = 170;
const MIN_SPAN_S = 300;
const dark = matchMedia("(prefers-color-scheme: dark)");
const clock = (options) => new Intl.DateTimeFormat("en", { timeZone, hourCycle: "h23", hour: "2-digit", minute: "2-digit", ...options });
const minutes = clock();
const seconds = clock({ second: "2-digit" });
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 4 });

const rate = (name) => (row) => row[name] * 1000 / row.durationMs;
const latency = (ms) => duration(ms * 1e6);

/** A chart has a `title`, its `lines` by label, a `format` for the legend and, if they differ, one for the axis. */
export const rateChart = { title: "Messages per second", lines: { in: rate("received"), out: rate("acknowledged") },
    format: (value) => count(Math.round(value * 10) / 10) };
export const depthChart = { title: "Depth", lines: { messages: (row) => row.messages }, format: count };
export const fsyncChart = { title: "Fsync latency", format: latency, axis: latency, lines: {
    mean: (row) => row.syncs === 0 ? null : row.syncNs / row.syncs / 1e6,
    p99: (row) => row.syncs === 0 ? null : row.syncP99Ns / 1e6 } };

/** A function, so that each redraw follows the colour scheme. */
function colour(name) {
    return () => getComputedStyle(document.documentElement).getPropertyValue(name);
}

function options(chart, width) {
    const axis = { stroke: colour("--faint"), grid: { stroke: colour("--line"), width: 1 }, ticks: { show: false } };
    // Without the cursor, the legend shows the latest sample.
    const legend = (format) => (plot, value, line, index) => {
        const shown = index === null ? plot.data[line].at(-1) : value;
        return shown === null || shown === undefined ? "–" : format(shown);
    };
    const lines = Object.keys(chart.lines).map((label, index) => ({
        label, width: 2, stroke: colour(`--series-${index}`), value: legend(chart.format),
        // A sample between two gaps has no line, so it needs a point.
        points: { show: false, size: 5, fill: colour(`--series-${index}`), filter: (plot, line) =>
            plot.data[line].flatMap((value, at, all) => value !== null && (all[at - 1] ?? all[at + 1] ?? null) === null ? [at] : []) } }));
    return {
        width, height: HEIGHT, padding: [10, 18, 0, 0], cursor: { y: false, drag: { x: false } },
        scales: { x: { time: false, range: (plot, first, last) => [Math.min(first, last - MIN_SPAN_S), last] },
            y: { range: (plot, least, most) => [0, most > 0 ? most * 1.1 : 1] } },
        axes: [
            { ...axis, size: 28, space: 55, incrs: [60, 120, 300, 600, 900, 1800, 3600, 21600, 86400], values: (plot, times) => times.map((time) => minutes.format(time * 1000)) },
            { ...axis, size: 62, values: (plot, values) => values.map(chart.axis ?? compact.format) }],
        series: [{ label: "at", value: legend((time) => seconds.format(time * 1000)) }, ...lines],
    };
}

function figure(chart) {
    const area = h("div", { class: "plot" }, h("p", { class: "faint" }, "Loading…"));
    let plot = null;
    return {
        root: h("figure", {}, h("figcaption", {}, chart.title), area),
        draw(Plot, rows) {
            if (rows.length === 0) {
                area.querySelector("p")?.replaceChildren("The first sample is due within ten seconds.");
                return;
            }
            const data = [rows.map((row) => row.timeMs / 1000), ...Object.values(chart.lines).map((line) => rows.map(line))];
            if (plot) {
                plot.setData(data);
                return;
            }
            area.replaceChildren();
            plot = new Plot(options(chart, area.clientWidth), data, area);
            const redraw = () => plot.redraw(false, true);
            dark.addEventListener("change", redraw);
            // The area shrinks to nothing when the user leaves the page.
            const observer = new ResizeObserver(() => {
                if (area.isConnected) {
                    plot.setSize({ width: area.clientWidth, height: HEIGHT });
                } else {
                    observer.disconnect();
                    dark.removeEventListener("change", redraw);
                    plot.destroy();
                    plot = null;
                }
            });
            observer.observe(area);
        },
    };
}

/** The charts of the broker or of one destination. Their root must stay in the page between refreshes. */
export function charts(kinds, destination = "") {
    const figures = kinds.map(figure);
    const root = h("section", {}, h("h2", {}, "Last hour"), h("div", { class: "charts" }, figures.map((each) => each.root)));
    return { root, refresh: async () => {
        const { rows } = await callApi("history", { destination });
        const { default: Plot } = await import("./uplot.js");
        if (root.isConnected) {
            figures.forEach((each) => each.draw(Plot, rows));
        }
    } };
}
