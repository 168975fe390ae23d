// The list of durable subscriptions, and the page of one of them.
import { action, age, bytes, confirmDialog, count, h, heading, laterArrivals, link, messageCount, render, subscriptionLink, table, tile } from "./page.js";
import { grant, needs, permissionsOn } from "./access.js";
import { callApi } from "./api.js";
import { filterField, pager } from "./lists.js";
import { messageList, purgeButton } from "./messages.js";
import { backlogOf, seek } from "./time.js";

const PAGE = 50;

function kind(row) {
    return [row.shared ? "shared" : "unshared", row.noLocal && "noLocal", row.catchingUp && "catching up"].filter(Boolean).join(", ");
}

const columns = [
    { title: "Subscription", name: true, show: subscriptionLink },
    { title: "Topic", name: true, show: (row) => link(`topic://${row.topic}`) },
    { title: "Kind", show: kind },
    { title: "Messages", number: true, show: (row) => count(row.messages) },
    { title: "In flight", number: true, show: (row) => count(row.inFlight) },
    { title: "Oldest", number: true, show: (row) => age(row.oldestMs) },
    { title: "Consumers", number: true, show: (row) => count(row.consumers) },
];

/** All durable subscriptions, the largest backlog first, so that an abandoned one rises to the top. */
export function subscriptions() {
    const list = h("div");
    const pages = pager(PAGE,
        (range) => callApi("subscriptions", { search: search.value.trim().replace(/^topic:\/\//, ""), sort: "-messages", ...range }),
        (rows) => render(list, table(columns, rows)));
    const search = filterField("filter by name or topic ( / )", pages);
    const root = h("div", {}, h("h1", {}, "Durable subscriptions"), h("div", { class: "bar" }, search, pages.controls), list);
    return { root, refresh: pages.load };
}

/** @param subject the client ID and the name, as a JSON array */
export function subscriptionPage(subject) {
    const parts = JSON.parse(subject);
    if (!Array.isArray(parts) || typeof parts[0] !== "string" || typeof parts[1] !== "string" || parts[1] === "") {
        throw new URIError("the subscription has no name");
    }
    const key = { clientId: parts[0], subscription: parts[1] };
    const title = subscriptionLink(key).textContent;
    const source = { name: title, key, browse: "subscriptions/messages", count: "subscriptions/count", purge: "subscriptions/purge",
        permission: "receive" };
    const messages = messageList(source);
    let row = null;
    let may = null;
    const deletion = action("Delete…", async () => {
        const text = `Delete the subscription ${title} with its ${messageCount(await backlogOf(key))}? Its consumers must be closed.`;
        if (!await confirmDialog(`${text} ${laterArrivals()} This cannot be undone.`, "Delete")) {
            return null;
        }
        // A user who only receives from the topic does it as an application would, and may not list subscriptions.
        const done = await (may.administer ? callApi("subscriptions/delete", { ...key, force: true }, "POST")
            : callApi("subscriptions/unsubscribe", key, "POST"));
        location.hash = may.administer ? "#/subscriptions" : link(may.destination).hash;
        return `${title} deleted, ${messageCount(done.droppedMessages)} discarded`;
    }, "danger");
    const state = h("div");
    const list = h("section", { hidden: true }, h("h2", {}, "Messages"), messages.root);
    const buttons = h("div", { class: "bar" }, seek(key), needs("administer", purgeButton(source, messages, () => row.catchingUp)),
        needs("unsubscribe", deletion));
    const root = h("div", {}, heading(h("h1", {}, title), buttons), state, list);
    return { root, refresh: async (isChanged) => {
        [row] = (await callApi("subscriptions", key)).rows;
        buttons.hidden = list.hidden = !row;
        if (!row) {
            render(state, h("p", {}, "This subscription does not exist."));
            return;
        }
        may = await permissionsOn(`topic://${row.topic}`);
        grant(root, { ...may, unsubscribe: may.administer || may.receive });
        messages.refresh(isChanged, may, row.delayed);
        render(state,
            h("p", {}, "Durable subscription to ", link(`topic://${row.topic}`), ` (${kind(row)})`,
                row.selector ? [" with the selector ", h("code", {}, row.selector)] : null),
            h("div", { class: "tiles" },
                tile("messages", count(row.messages)),
                tile("in flight", count(row.inFlight)),
                tile("delayed", count(row.delayed)),
                tile("oldest", age(row.oldestMs)),
                tile("size", bytes(row.bytes)),
                tile("consumers", count(row.consumers))));
    } };
}
