// The console's entry point: routing, periodic refresh and the top-level pages.
import { action, age, callApi, bytes, count, duration, findingList, h, link, confirmDialog, render, table, showStatus, tile, time } from "./page.js";
import { loadAccess, mayList, me, needs } from "./access.js";
import { budgets } from "./budgets.js";
import { charts, depthChart, fsyncChart, rateChart } from "./charts.js";
import { clientLink, clients, connectionPage } from "./clients.js";
import { cluster, isFollower, offerCluster } from "./cluster.js";
import { showIdentity } from "./identity.js";
import { destinationPage } from "./queue.js";
import { offerShards, shards, showMissingShards } from "./shards.js";
import { isPassiveSite, offerSite, site } from "./site.js";
import { subscriptionPage, subscriptions } from "./subscriptions.js";
import { schedules, search, trace } from "./time.js";
import { user, users } from "./users.js";

const REFRESH_MS = 2000;
const PAGE = 50;

const destinationColumns = [
    { title: "Destination", sort: "destination", name: true, show: (row) =>
        row.paused ? h("span", {}, link(row.destination), h("span", { class: "bad" }, " paused"))
            : row.throttled ? h("span", {}, link(row.destination), " throttled") : link(row.destination) },
    { title: "Messages", sort: "messages", number: true, show: (row) =>
        row.deadLetterQueue && row.messages > 0 ? h("span", { class: "bad" }, count(row.messages)) : count(row.messages) },
    { title: "In flight", sort: "inFlight", number: true, show: (row) => count(row.inFlight) },
    { title: "Oldest", sort: "oldestMs", number: true, show: (row) => age(row.oldestMs) },
    { title: "In/s", sort: "inRate", number: true, show: (row) => count(row.inRate) },
    { title: "Out/s", sort: "outRate", number: true, show: (row) => count(row.outRate) },
    { title: "Consumers", sort: "consumers", number: true, show: (row) => count(row.consumers) },
];

function overview() {
    const summary = h("div");
    const history = charts([rateChart, depthChart, fsyncChart]);
    const deepest = h("div");
    const root = h("div", {}, summary, history.root, deepest);
    const openedAt = location.hash;
    let before = null;
    return { root, refresh: async () => {
        if (me?.monitor === false) {
            // A user who may use only some destinations starts on their list, unless they have just chosen another page:
            // the address changes before the hashchange event arrives.
            if (location.hash === openedAt) {
                location.replace("#/destinations");
            }
            return;
        }
        const now = await callApi("overview");
        const fullest = await callApi("destinations", { sort: "-messages", limit: 10 });
        const status = now.status;
        // The counters of a shard that has just come back, or has restarted, are no traffic.
        const brokers = now.shards?.map((shard) => shard.status).filter(Boolean) ?? [status];
        const total = (name, of = brokers) => of.reduce((sum, each) => sum + Number(each[name]), 0);
        const starts = brokers.map((each) => each.startedMs).join();
        const seconds = before?.starts === starts ? (status.nowMs - before.nowMs) / 1000 : 0;
        const rate = (name) => seconds > 0 ? Math.round((total(name) - total(name, before.brokers)) / seconds) : null;
        const findings = now.findings;
        const warnings = now.warnings ?? [];
        const isHealthy = findings.length + warnings.length === 0;
        render(summary,
            h("h1", {}, isHealthy ? "Healthy" : "Needs attention"),
            isHealthy ? h("p", { class: "well" }, "No problems found.") : null,
            findings.length > 0 ? findingList(findings) : null,
            warnings.length > 0 ? h("div", { class: "warnings" }, findingList(warnings)) : null,
            h("div", { class: "tiles" },
                tile("in per second", count(rate("received"))),
                tile("out per second", count(rate("acknowledged"))),
                tile("messages", count(now.messages)),
                tile("destinations", count(now.destinations)),
                tile("connections", count(status.connections)),
                tile("consumers", count(status.consumers)),
                tile("blocked producers", count(total("waitingProducers")), total("waitingProducers") > 0),
                tile("transactions in doubt", count(total("preparedBranches"))),
                now.shards ? tile("shards up", `${brokers.length} of ${now.shards.length}`, brokers.length < now.shards.length) : null,
                tile("disk free", status.journalSegmentBytes === 0 ? "–" : bytes(status.diskFreeBytes), status.diskFull),
                tile("uptime", age(status.nowMs - status.startedMs)),
                tile("version", now.version)),
            h("h2", {}, now.shards ? "Budgets of this shard" : "Budgets"),
            budgets(now));
        render(deepest, h("h2", {}, "Deepest destinations"), table(destinationColumns, fullest.rows));
        before = { nowMs: status.nowMs, starts, brokers };
        await history.refresh();
    } };
}

function destinations() {
    const search = h("input", { type: "search", "aria-label": "Search", placeholder: "filter by name ( / )", id: "search" });
    const list = h("div");
    const from = h("span", { class: "faint" });
    const open = action("Open…", async () => {
        const uri = await confirmDialog("Enter the destination to open.", "Open", "queue://name or topic://name");
        if (uri) {
            location.hash = `#/destination/${encodeURIComponent(uri.includes("://") ? uri : `queue://${uri}`)}`;
        }
    });
    const restriction = h("div", {}, h("p", {}, "Only the destinations that you administer are listed: statistics of the others need"
        + " the role monitor. To send or browse, open a destination by its name."), h("div", { class: "bar" }, open));
    restriction.hidden = true;
    let offset = 0;
    let order = "destination";
    const refresh = async () => {
        restriction.hidden = me?.monitor ?? true;
        if (!mayList()) {
            return;
        }
        const page = await callApi("destinations", { search: search.value, sort: order, offset, limit: PAGE });
        render(list, table(destinationColumns, page.rows, { order, change }));
        from.textContent = `${count(Math.min(page.total, offset + 1))} to ${count(offset + page.rows.length)} of ${count(page.total)}`;
        previous.disabled = offset === 0;
        next.disabled = offset + page.rows.length >= page.total;
    };
    const change = (column) => {
        order = order === `-${column}` || order !== column && column === "destination" ? column : `-${column}`;
        offset = 0;
        refresh();
    };
    const step = (by) => async () => {
        offset = Math.max(0, offset + by);
        await refresh();
    };
    const previous = action("Previous", step(-PAGE));
    const next = action("Next", step(PAGE));
    search.addEventListener("input", () => {
        offset = 0;
        refresh();
    });
    const create = action("New…", async () => {
        const uri = await confirmDialog("Enter the destination to create.", "Create", "queue://name or topic://name");
        return uri ? `${(await callApi("destinations/create", { destination: uri }, "POST")).created} created` : null;
    });
    const root = h("div", {}, h("h1", {}, "Destinations"), restriction,
        h("div", { class: "bar" }, [search, previous, next, from].map((each) => needs("list", each)), needs("createDestination", create)),
        needs("list", list));
    return { root, refresh };
}

function transactions() {
    const root = h("div");
    const decide = (row, decision, text) => action(`${text}…`, async () => {
        if (!await confirmDialog(`${text} ${row.xid}? This may conflict with its transaction manager's decision.`, text)) {
            return null;
        }
        await callApi("transactions/decide", { xid: row.xid, decision }, "POST");
        return "resolved";
    }, "danger");
    return { root, refresh: async () => {
        const branches = await callApi("transactions");
        render(root, h("h1", {}, "XA transactions"), table([
            { title: "Transaction", name: true, show: (row) => row.xid },
            { title: "State", show: (row) => row.state },
            { title: "Since", show: (row) => time(row.preparedMs || row.startedMs) },
            { title: "Sent", number: true, show: (row) => count(row.sent) },
            { title: "Consumed", number: true, show: (row) => count(row.consumed) },
            { title: "Client", name: true, show: clientLink },
            { title: "", show: (row) => row.state === "PREPARED"
                ? h("div", { class: "bar" }, decide(row, "commit", "Commit"), decide(row, "rollback", "Roll back"))
                : row.state.startsWith("HEURISTICALLY") ? decide(row, "forget", "Forget") : "" },
        ], branches.rows));
    } };
}

const stageNames = { written: "arrival to write", synced: "write to fsync", confirmed: "fsync to confirmation",
    handed_out: "arrival to delivery", acknowledged: "delivery to acknowledgement" };

function countAll(rows) {
    return rows.reduce((sum, row) => sum + row.count, 0);
}

/** Returns the upper bound of the histogram bucket that contains a quantile. */
function quantile(rows, part) {
    let left = part * countAll(rows);
    return rows.find((row) => (left -= row.count) <= 0)?.upToNs;
}

function disk() {
    const summary = h("div");
    const history = charts([fsyncChart]);
    const latencies = h("div");
    const root = h("div", {}, summary, history.root, latencies);
    return { root, refresh: async () => {
        const { status } = await callApi("overview");
        const syncs = (await callApi("syncs")).rows;
        const most = Math.max(1, ...syncs.map((row) => row.count));
        const total = syncs.reduce((sum, row) => sum + row.count, 0);
        const stages = (await callApi("stages")).rows.reduce((all, row) => {
            (all[row.stage] ??= []).push(row);
            return all;
        }, {});
        render(summary, h("h1", {}, "Journal and disk"),
            h("div", { class: "tiles" },
                tile("disk free", status.journalSegmentBytes === 0 ? "–" : bytes(status.diskFreeBytes), status.diskFull),
                tile("journal", bytes(status.journalBytes)),
                tile("live data", bytes(status.journalNeededBytes)),
                tile("durability", status.durability),
                tile("average fsync", total === 0 ? "–" : `${(Number(status.syncNs) / total / 1e6).toFixed(2)} ms`),
                tile("messages in memory", bytes(status.memoryBytes)),
                tile("memory limit", bytes(status.memoryLimitBytes))));
        render(latencies,
            h("h2", {}, "Message latency by stage"),
            table([
                { title: "Stage", show: (rows) => stageNames[rows[0].stage] ?? rows[0].stage },
                { title: "Messages", number: true, show: (rows) => count(countAll(rows)) },
                { title: "Mean", number: true, show: (rows) => duration(Number(rows[0].sumNs) / countAll(rows)) },
                { title: "Median", number: true, show: (rows) => duration(quantile(rows, 0.5)) },
                { title: "99th percentile", number: true, show: (rows) => duration(quantile(rows, 0.99)) },
            ], Object.values(stages).filter((rows) => countAll(rows) > 0)),
            h("h2", {}, "Journal fsync latency"),
            table([
                { title: "Up to", show: (row) => duration(row.upToNs) },
                { title: "Syncs", number: true, show: (row) => count(row.count) },
                { title: "", show: (row) => h("meter", { min: 0, max: most, value: row.count, "aria-hidden": true }) },
            ], syncs.filter((row) => row.count > 0)));
        await history.refresh();
    } };
}

const pages = { "": overview, destinations, subscriptions, search, schedules, clients, users, transactions, disk, cluster, site, shards };
/** Detail pages, each with the navigation entry that it belongs to. */
const subjects = { destination: [destinationPage, "destinations"], trace: [trace, "search"], user: [user, "users"],
    subscription: [subscriptionPage, "subscriptions"], connection: [connectionPage, "clients"] };
let page = null;
let timer = 0;

async function refresh() {
    clearTimeout(timer);
    const shown = page;
    if (!document.hidden && !document.querySelector("dialog[open]")) {
        try {
            // If this fails, the page's own requests tell why.
            await loadAccess().catch(() => null);
            await showIdentity();
            await offerCluster();
            await offerSite();
            await offerShards();
            if (shown !== page) {
                return;
            }
            await shown.refresh();
            showMissingShards();
            if (document.getElementById("state").dataset.lost) {
                showStatus("");
                delete document.getElementById("state").dataset.lost;
            }
        } catch (error) {
            const fallback = error.status === 503 && (await isFollower() ? "#/cluster" : await isPassiveSite() && "#/site");
            if (fallback && location.hash !== fallback) {
                location.replace(fallback);
                return;
            }
            showStatus(error instanceof TypeError ? "The broker does not respond." : error.message, true);
            document.getElementById("state").dataset.lost = "yes";
        }
    }
    if (shown === page) {
        clearTimeout(timer);
        timer = setTimeout(refresh, REFRESH_MS);
    }
}

function open() {
    const [name, subject] = location.hash.replace(/^#\/?/, "").split("/");
    if (name === "main") {
        return;
    }
    const [about, parent] = subjects[name] ?? [];
    page = about ? about(decodeURIComponent(subject)) : (pages[name] ?? overview)();
    document.getElementById("main").replaceChildren(page.root);
    for (const each of document.querySelectorAll("nav a")) {
        const isHere = each.getAttribute("href") === `#/${parent ?? name}`;
        isHere ? each.setAttribute("aria-current", "page") : each.removeAttribute("aria-current");
    }
    showStatus("");
    refresh();
}

addEventListener("hashchange", open);
addEventListener("refresh", refresh);
addEventListener("visibilitychange", refresh);
addEventListener("keydown", (event) => {
    if (event.key === "/" && !event.target.matches("input, textarea, select")) {
        event.preventDefault();
        document.getElementById("search")?.focus();
    }
});
open();
