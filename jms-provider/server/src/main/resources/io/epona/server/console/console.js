// The console's entry point: routing, periodic refresh and the top-level pages.
import { action, age, bytes, count, destinationOf, duration, findingList, h, link, confirmDialog, render, table, showOutdated, showStatus, tile, time } from "./page.js";
import { checkBroker, lackOf, loadAccess, mayList, me, needs, permissionsOn } from "./access.js";
import { NO_RESPONSE, abortReads, callApi, findApi } from "./api.js";
import { budgets } from "./budgets.js";
import { charts, depthChart, fsyncChart, rateChart } from "./charts.js";
import { clientLink, clients, connectionPage } from "./clients.js";
import { cluster, isFollower, offerCluster } from "./cluster.js";
import { showIdentity } from "./identity.js";
import { filterField, pager, recall, remember } from "./lists.js";
import { destinationPage } from "./queue.js";
import { offerShards, shards, showMissingShards } from "./shards.js";
import { isPassiveSite, offerSite, site } from "./site.js";
import { subscriptionPage, subscriptions } from "./subscriptions.js";
import { schedules, search, trace } from "./time.js";
import { user, users } from "./users.js";

const REFRESH_MS = 2000;
/** A refresh that takes longer has the page marked as outdated, while its requests go on. */
const OVERDUE_MS = 4000;
const PAGE = 50;

const DESTINATION = "name of a queue, or topic://name";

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
            h("h1", {}, h("span", { class: "if-current" }, isHealthy ? "Healthy" : "Needs attention"), h("span", { class: "if-outdated" }, "State unknown")),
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

async function createDestination() {
    const destination = destinationOf(await confirmDialog("Enter the destination to create.", "Create", DESTINATION) ?? "");
    if (!destination) {
        return null;
    }
    const maySee = me.monitor || (await permissionsOn(destination)).administer;
    if (maySee && await findApi("destinations/stats", { destination })) {
        throw new Error(`${destination} exists already`);
    }
    await callApi("destinations/create", { destination }, "POST");
    return maySee ? `${destination} created` : `${destination} exists now`;
}

function destinations() {
    const list = h("div");
    const open = action("Open…", async () => {
        const uri = await confirmDialog("Enter the destination to open.", "Open", DESTINATION);
        if (uri) {
            location.hash = link(destinationOf(uri)).hash;
        }
    });
    const restriction = h("div", { hidden: true }, h("p", {}, "Only the destinations that you administer are listed: statistics of the others need"
        + " the role monitor. To send or browse, open a destination by its name."), h("div", { class: "bar" }, open));
    let order = recall("order", "destination");
    const change = (column) => {
        remember("order", order = order === `-${column}` || order !== column && column === "destination" ? column : `-${column}`);
        pages.rewind();
        dispatchEvent(new Event("refresh"));
    };
    const pages = pager(PAGE, (range) => callApi("destinations", { search: search.value.trim(), sort: order, ...range }),
        (rows) => render(list, table(destinationColumns, rows, { order, change })));
    const search = filterField("filter by name ( / )", pages);
    const root = h("div", {}, h("h1", {}, "Destinations"), restriction,
        h("div", { class: "bar" }, [search, ...pages.controls].map((each) => needs("list", each)),
            needs("createDestination", action("New…", createDestination))),
        needs("list", list));
    return { root, refresh: async () => {
        restriction.hidden = me?.monitor ?? true;
        await (mayList() ? pages.load() : checkBroker());
    } };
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
/** Detail pages, each with the navigation entry that it belongs to, and the permission that it needs on the broker. */
const subjects = { destination: [destinationPage, "destinations"], trace: [trace, "search", "monitor"], user: [user, "users", "administerBroker"],
    subscription: [subscriptionPage, "subscriptions"], connection: [connectionPage, "clients", "monitor"] };
const forbidden = h("div");
let page = null;
let latest = 0;
let timer = 0;
let overdueTimer = 0;

function showProblem(reason) {
    showOutdated(page.loadedMs ? `${reason} The figures on this page are from ${time(page.loadedMs)}.` : reason);
}

async function load(shown, isChanged) {
    // A broker that is starting cannot say who the user is. The page's own requests then tell why.
    await loadAccess().catch((error) => error.status === 503 || Promise.reject(error));
    await showIdentity();
    await offerCluster();
    await offerSite();
    await offerShards();
    if (shown !== page) {
        return;
    }
    const lack = lackOf(shown.permission);
    shown.root.hidden = lack !== null;
    render(forbidden, ...lack ? [h("h1", {}, "Not permitted"), h("p", {}, `This page needs ${lack}.`)] : []);
    if (!lack) {
        await shown.refresh(isChanged);
    }
}

/** @param isChanged whether the user has just changed something, so that even slow lists must reload */
async function refresh(isChanged = false) {
    clearTimeout(timer);
    clearTimeout(overdueTimer);
    if (document.hidden) {
        return;
    }
    const turn = ++latest;
    const startMs = Date.now();
    overdueTimer = setTimeout(() => showProblem(NO_RESPONSE), OVERDUE_MS);
    const error = await load(page, isChanged).then(() => null, (cause) => cause);
    const fallback = error?.status === 503 && (await isFollower() ? "#/cluster" : await isPassiveSite() && "#/site");
    if (turn !== latest) {
        return;
    }
    clearTimeout(overdueTimer);
    timer = setTimeout(refresh, REFRESH_MS);
    if (fallback && location.hash !== fallback && !document.querySelector("dialog[open]")) {
        location.replace(fallback);
    } else if (error) {
        showProblem(error.status ? `${error.message}.` : error.message);
    } else {
        page.loadedMs = startMs;
        showOutdated("");
        showMissingShards();
    }
}

function notFound() {
    return { root: h("div", {}, h("h1", {}, "No such page"), h("p", {}, "The console has no page at this address. ",
        h("a", { href: "#/" }, "Go to the start page."))), refresh: checkBroker };
}

/** Returns the page of an address, with its navigation `entry` and the `permission` that it needs. */
function pageOf(address) {
    const [, name, subject] = address.match(/^#?\/?([^/]*)(?:\/(.*))?$/);
    if (Object.hasOwn(pages, name) && !subject) {
        // The start page sends a user who is no monitor to the destinations.
        return { ...pages[name](), entry: name, permission: name && document.querySelector(`nav a[href="#/${name}"]`).dataset.needs };
    }
    if (!Object.hasOwn(subjects, name) || subject === undefined) {
        return notFound();
    }
    const [about, entry, permission] = subjects[name];
    try {
        return { ...about(decodeURIComponent(subject)), entry, permission };
    } catch (error) {
        if (error instanceof URIError || error instanceof SyntaxError) {
            return notFound();
        }
        throw error;
    }
}

function open() {
    abortReads();
    getSelection().removeAllRanges();
    document.querySelectorAll("dialog").forEach((dialog) => dialog.close(""));
    page = pageOf(location.hash);
    render(forbidden);
    document.getElementById("main").replaceChildren(forbidden, page.root);
    for (const each of document.querySelectorAll("nav a")) {
        const isHere = each.getAttribute("href") === `#/${page.entry}`;
        isHere ? each.setAttribute("aria-current", "page") : each.removeAttribute("aria-current");
    }
    // The result of an action outlasts its page, which the action may have deleted.
    if (document.getElementById("state").matches(".bad")) {
        showStatus("");
    }
    showOutdated("");
    refresh();
}

addEventListener("hashchange", open);
addEventListener("refresh", () => refresh(true));
addEventListener("visibilitychange", () => {
    if (!document.hidden && Date.now() - page.loadedMs > REFRESH_MS + OVERDUE_MS) {
        showProblem("The page was not updated in the background.");
    }
    refresh();
});
document.querySelector(".skip").addEventListener("click", (event) => {
    event.preventDefault();
    document.getElementById("main").focus();
});
addEventListener("keydown", (event) => {
    if (event.key === "/" && !event.target.matches("input, textarea, select")) {
        event.preventDefault();
        document.getElementById("search")?.focus();
    }
});
open();
