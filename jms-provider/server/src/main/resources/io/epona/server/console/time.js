// Message search and trace, delayed messages, schedules, and the start positions of subscriptions.
import { checkBroker, me, needs, permissionsByDestination } from "./access.js";
import { callApi } from "./api.js";
import { recall, reloading, remember, remembered } from "./lists.js";
import { action, bytes, count, destinationOf, field, formDialog, h, heading, laterArrivals, link, confirmDialog, messageCount, render,
    subscriptionLink, table, time } from "./page.js";

const RESULT_LIMIT = 100;

function input(label, placeholder = label) {
    return h("input", { type: "text", "aria-label": label, placeholder });
}

/** Creates a row of fields, in which Enter clicks the button. */
function form(button, ...fields) {
    fields.forEach((each) => each.addEventListener("keydown", (event) => event.key === "Enter" && button.click()));
    return h("div", { class: "bar" }, fields, button);
}

/** Interprets search text as a message ID or as a selector; empty text matches all messages. */
function criteria(text) {
    return text.startsWith("ID:") ? { id: text } : { selector: text };
}

/** The search page, which also finds consumed messages that the journal retains. */
export function search() {
    const which = remembered(input("Message", "ID, or selector such as customer = 4711"));
    const destination = remembered(input("Destination", "destination; empty for all"));
    const from = remembered(input("Since", "start time, such as -2h"));
    const found = h("div");
    const find = action("Find", async () => {
        remember("hasSearched", true);
        render(found);
        const text = { destination: destination.value.trim() === "*" ? "" : destinationOf(destination.value), from: from.value.trim() };
        const page = await callApi("messages/find", { ...criteria(which.value.trim()), ...text, limit: RESULT_LIMIT });
        const shown = page.total > RESULT_LIMIT ? `, showing the first ${RESULT_LIMIT}` : "";
        render(found, h("p", { class: "faint" }, `${count(page.total)} found at ${time(Date.now())}${shown}`), table([
            { title: "Message", name: true, show: (row) => row.messageId && me?.monitor
                ? h("a", { href: `#/trace/${encodeURIComponent(row.messageId)}` }, row.messageId) : row.messageId || "no ID" },
            { title: "Destination", name: true, show: (row) => link(row.destination) },
            { title: "Arrived", show: (row) => time(row.cameMs) },
            { title: "State", show: (row) => row.state === "inFlight" ? "in flight" : row.state },
            { title: "Correlation ID", name: true, show: (row) => row.correlationId || "–" },
            { title: "Size", number: true, show: (row) => bytes(row.bytes) },
        ], page.rows));
    }, "main");
    const root = h("div", {}, h("h1", {}, "Search"), form(find, which, destination, from), found);
    if (recall("hasSearched", false)) {
        // The page that is being opened clears the status first.
        queueMicrotask(() => find.click());
    }
    return { root, refresh: checkBroker };
}

/** The destination of an event in a subscription ends with a space and the subscription's name. */
function tracedDestination({ destination, subscription }) {
    if (subscription) {
        return [link(destination.slice(0, -subscription.length - 1)), ` ${subscription}`];
    }
    return destination ? link(destination) : "–";
}

/** The lifecycle of a message. It is loaded only once, because that may scan the whole journal. */
export function trace(id) {
    const events = h("div");
    const loader = reloading(async () => {
        const { rows } = await callApi("messages/trace", { id });
        render(events, table([
            { title: "Time", show: (row) => time(row.timeMs, true) },
            { title: "Event", show: (row) => row.event },
            { title: "Destination", name: true, show: tracedDestination },
            { title: "Detail", name: true, show: (row) => row.detail },
        ], rows));
    }, () => render(events), true);
    return { root: h("div", {}, h("h1", {}, id), loader.note, events), refresh: async () => {
        await checkBroker();
        if (!events.hasChildNodes()) {
            loader.refresh();
        }
    } };
}

export function schedules() {
    const fields = { name: input("Name"), cron: input("Cron expression", "cron, such as 0 3 * * *"), zone: input("Time zone", "time zone, such as UTC"),
        destination: input("Destination", "destination, such as jobs"), body: input("Message body") };
    const create = action("Create", async () => {
        const entries = Object.entries(fields).map(([name, { value }]) => [name, name === "destination" ? destinationOf(value) : value.trim()]);
        return `${(await callApi("schedules/create", Object.fromEntries(entries), "POST")).created} created`;
    }, "main");
    const list = h("div");
    const root = h("div", {}, h("h1", {}, "Schedules"), needs("createSchedule", form(create, ...Object.values(fields))), list);
    return { root, refresh: async () => {
        const { rows } = await callApi("schedules");
        const may = await permissionsByDestination(rows.map((row) => row.destination));
        render(list, table([
            { title: "Schedule", name: true, show: (row) => row.name },
            { title: "Cron expression", show: (row) => h("code", {}, row.cron) },
            { title: "Time zone", show: (row) => row.zone },
            { title: "Destination", name: true, show: (row) => link(row.destination) },
            { title: "Next", show: (row) => time(row.nextMs) },
            { title: "", show: (row) => !may.get(row.destination).administer ? "" : action("Delete…", async () => {
                if (!await confirmDialog(`Delete the schedule ${row.name}?`, "Delete")) {
                    return null;
                }
                await callApi("schedules/delete", { name: row.name }, "POST");
                return `schedule ${row.name} deleted`;
            }, "danger") },
        ], rows));
    } };
}

/** The delayed messages of a queue, which are kept current once the user has asked for them. */
export function delayed(queue) {
    const list = h("div");
    const load = async () => {
        const change = (row, verb, parameters) => async () => {
            const done = await callApi(`messages/${verb}`, { queue, id: row.messageId, ...parameters }, "POST");
            return verb === "cancel" ? `${done.cancelled} removed` : `${done.rescheduled} rescheduled`;
        };
        render(list, table([
            { title: "Message", name: true, show: (row) => row.messageId || "no ID" },
            { title: "Due", show: (row) => time(row.dueMs) },
            { title: "Deliveries", number: true, show: (row) => count(row.deliveries) },
            { title: "", show: (row) => row.messageId ? needs("administer", h("div", { class: "bar" },
                action("Reschedule…", async () => {
                    const to = await confirmDialog(`Enter the new due time of ${row.messageId}.`, "Reschedule", "+2h, now, or a time");
                    return to ? change(row, "reschedule", { to })() : null;
                }),
                action("Cancel…", async () =>
                    await confirmDialog(`Remove ${row.messageId}? This cannot be undone.`, "Remove") ? change(row, "cancel")() : null, "danger"))) : "" },
        ], (await callApi("messages/delayed", { queue })).rows));
    };
    const loader = reloading(load, () => render(list));
    let isListed = false;
    const button = action("List delayed messages", () => loader.refresh(isListed = true));
    return { root: h("section", {}, heading(h("h2", {}, "Delayed messages"), button), loader.note, list),
        refresh: (isChanged) => isListed && loader.refresh(isChanged) };
}

/** The form that creates a durable subscription before its application connects, or opens one that is not listed. */
export function newSubscription(topic) {
    const name = input("Subscription", "name of a new durable subscription");
    const from = input("Start position", "start position: -1h, start, end, a time or a message ID");
    const open = needs("noStatistics", action("Open subscription…", async () => {
        const key = { clientId: input("Client ID", "none"), subscription: input("Name", "") };
        key.subscription.required = true;
        await formDialog("Enter the durable subscription to open.", "Open", [field("Name", key.subscription), field("Client ID", key.clientId)], () => {
            location.hash = subscriptionLink({ clientId: key.clientId.value.trim(), subscription: key.subscription.value.trim() }).hash;
        });
    }));
    const create = action("Create", async () => {
        const entries = { topic, subscription: name.value.trim(), from: from.value.trim() || "end" };
        const { created } = await callApi("subscriptions/create", entries, "POST");
        if (open.checkVisibility()) {
            location.hash = subscriptionLink({ clientId: "", subscription: created }).hash;
        }
        return `${created} created`;
    }, "main");
    const bar = form(create, name, from);
    bar.append(open);
    return bar;
}

/** Returns how many messages a durable subscription has now. */
export async function backlogOf({ clientId, subscription }) {
    return (await callApi("subscriptions", { clientId, subscription })).rows[0]?.messages ?? 0;
}

/** The button that moves a durable subscription to another position in its topic's history. */
export function seek(row) {
    return needs("administer", action("Seek…", async () => {
        const warning = ` It has ${messageCount(await backlogOf(row))}. A seek forwards removes those before the position,`
            + ` and a seek to end removes them all. ${laterArrivals()} This cannot be undone.`;
        const to = await confirmDialog(`Enter the new position of ${row.subscription}. Its consumers must be closed.${warning}`,
            "Seek", "-1h, start, end, a time or a message ID");
        if (!to) {
            return null;
        }
        const before = await backlogOf(row);
        await callApi("subscriptions/seek", { clientId: row.clientId, subscription: row.subscription, to }, "POST");
        const after = await backlogOf(row).then((messages) => `: it had ${messageCount(before)}, and has ${count(messages)}`, () => "");
        return `${row.subscription} moved to ${to}${after}`;
    }));
}
