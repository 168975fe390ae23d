// Message search and trace, delayed messages, schedules, and the start positions of subscriptions.
import { me, needs, permissionsByDestination } from "./access.js";
import { action, callApi, bytes, count, h, heading, link, confirmDialog, render, table, time } from "./page.js";

const RESULT_LIMIT = 100;

function input(label, placeholder = label) {
    return h("input", { type: "text", "aria-label": label, placeholder });
}

/** Creates a row of fields, in which Enter clicks the button. */
function form(button, ...fields) {
    fields.forEach((field) => field.addEventListener("keydown", (event) => event.key === "Enter" && button.click()));
    return h("div", { class: "bar" }, fields, button);
}

/** Interprets search text as a message ID or as a selector; empty text matches all messages. */
function criteria(text) {
    return text.startsWith("ID:") ? { id: text } : { selector: text };
}

/** The search page, which also finds consumed messages that the journal retains. */
export function search() {
    const which = input("Message", "ID, or selector such as customer = 4711");
    const destination = input("Destination", "queue://orders, or all");
    const from = input("Since", "start time, such as -2h");
    const found = h("div");
    const find = action("Find", async () => {
        const text = { destination: destination.value.trim(), from: from.value.trim() };
        const page = await callApi("messages/find", { ...criteria(which.value.trim()), ...text, limit: RESULT_LIMIT });
        const shown = page.total > RESULT_LIMIT ? `, showing the first ${RESULT_LIMIT}` : "";
        render(found, h("p", { class: "faint" }, `${count(page.total)} found${shown}`), table([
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
    return { root, refresh: async () => {} };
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
    let isRead = false;
    return { root: h("div", {}, h("h1", {}, id), events), refresh: async () => {
        if (!isRead) {
            const rows = (await callApi("messages/trace", { id })).rows;
            isRead = true;
            render(events, table([
                { title: "Time", show: (row) => time(row.timeMs, true) },
                { title: "Event", show: (row) => row.event },
                { title: "Destination", name: true, show: tracedDestination },
                { title: "Detail", name: true, show: (row) => row.detail },
            ], rows));
        }
    } };
}

export function schedules() {
    const fields = { name: input("Name"), cron: input("Cron expression", "cron, such as 0 3 * * *"), zone: input("Time zone", "time zone, such as UTC"),
        destination: input("Destination", "queue://jobs"), body: input("Message body") };
    const create = action("Create", async () => {
        const entries = Object.entries(fields).map(([name, field]) => [name, field.value.trim()]);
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
                return "deleted";
            }, "danger") },
        ], rows));
    } };
}

/** The delayed messages of a queue, loaded on request. */
export function delayed(queue) {
    const list = h("div");
    const load = async () => {
        const change = (row, verb, parameters) => async () => {
            const done = await callApi(`messages/${verb}`, { queue, id: row.messageId, ...parameters }, "POST");
            await load();
            return `${done.rescheduled ?? done.cancelled} changed`;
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
    return h("section", {}, heading(h("h2", {}, "Delayed messages"), action("List delayed messages", load)), list);
}

/** The form that creates a durable subscription before its application connects. */
export function newSubscription(topic) {
    const name = input("Subscription", "name of a new durable subscription");
    const from = input("Start position", "start position: -1h, start, end, a time or a message ID");
    const create = action("Create", async () => {
        const entries = { topic, subscription: name.value.trim(), from: from.value.trim() || "end" };
        return `${(await callApi("subscriptions/create", entries, "POST")).created} created`;
    }, "main");
    return form(create, name, from);
}

/** The button that moves a durable subscription to another position in its topic's history. */
export function seek(row) {
    return needs("administer", action("Seek…", async () => {
        const to = await confirmDialog(`Enter the new position of ${row.subscription}. Its consumers must be closed.`,
            "Seek", "-1h, start, end, a time or a message ID");
        if (!to) {
            return null;
        }
        await callApi("subscriptions/seek", { clientId: row.clientId, subscription: row.subscription, to }, "POST");
        return `${row.subscription} moved to ${to}`;
    }));
}
