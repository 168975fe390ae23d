// The broker's budgets for heap, file descriptors and direct memory, beside what the whole process uses.
import { bytes, count, h } from "./page.js";

/** The share of a budget at which the broker reports a finding. */
const NEAR_BUDGET = 0.8;

function gauge(label, used, budget, show, note) {
    const share = Number(used) / Number(budget);
    const isNear = share >= NEAR_BUDGET;
    return h("div", { class: "tile" },
        h("b", { class: isNear ? "bad" : undefined }, `${show(used)} of ${show(budget)}`),
        h("span", {}, `${label}, ${Math.floor(share * 100)}% used`),
        h("meter", { value: share, high: NEAR_BUDGET, "aria-label": label }),
        h("span", {}, note));
}

export function budgets({ status, process }) {
    const openFiles = process.openFiles === undefined ? "" : ` The process has ${count(process.openFiles)} of ${count(process.maxOpenFiles)} files open.`;
    return h("div", { class: "tiles budgets" },
        gauge("heap budget", status.heapBudgetUsedBytes, status.heapBudgetBytes, bytes,
            `The JVM uses ${bytes(process.heapUsedBytes)} of ${bytes(process.heapMaxBytes)}, including garbage.`),
        gauge("file descriptor budget", status.sockets, status.socketBudget, count, `Clients' sockets.${openFiles}`),
        gauge("direct memory budget", status.socketBufferBytes, status.socketBufferBudgetBytes, bytes, "Socket buffers."));
}
