// The list of durable subscriptions, and the page of one of them.
import { action, age, bytes, callApi, confirmDialog, count, h, heading, link, render, subscriptionLink, table, tile } from "./page.js";
import { grant, needs, permissionsOn } from "./access.js";
import { messageList } from "./queue.js";
import { seek } from "./time.js";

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
    const search = h("input", { type: "search", "aria-label": "Search", placeholder: "filter by name or topic ( / )", id: "search" });
    const list = h("div");
    const from = h("span", { class: "faint" });
    let offset = 0;
    const refresh = async () => {
        const page = await callApi("subscriptions", { search: search.value, sort: "-messages", offset, limit: PAGE });
        render(list, table(columns, page.rows));
        from.textContent = `${count(Math.min(page.total, offset + 1))} to ${count(offset + page.rows.length)} of ${count(page.total)}`;
        previous.disabled = offset === 0;
        next.disabled = offset + page.rows.length >= page.total;
    };
    const step = (by) => async () => {
        offset = Math.max(0, offset + by);
        await refresh();
    };
    const previous = action("Previous", step(-PAGE));
    const next = action("Next", step(PAGE));
    search.addEventListener("input", () => {
        offset = 0;
        dispatchEvent(new Event("refresh"));
    });
    const root = h("div", {}, h("h1", {}, "Durable subscriptions"), h("div", { class: "bar" }, search, previous, next, from), list);
    return { root, refresh };
}

/** @param subject the client ID and the name, as a JSON array */
export function subscriptionPage(subject) {
    const [clientId, subscription] = JSON.parse(subject);
    const key = { clientId, subscription };
    const title = subscriptionLink(key).textContent;
    const messages = messageList({ browse: "subscriptions/messages", purge: "subscriptions/purge", key });
    const purge = action("Purge…", async () => {
        const selector = await messages.showSelection();
        const selection = selector ? `the messages of ${title} matching ${selector}` : `all messages of ${title}`;
        if (!await confirmDialog(`Remove ${selection}? This cannot be undone.`, "Remove")) {
            return null;
        }
        const done = await callApi("subscriptions/purge", { ...key, selector }, "POST");
        await messages.load();
        return `${count(done.purged)} removed, ${count(done.leftInFlight)} left in flight`;
    }, "danger");
    const deletion = action("Delete…", async () => {
        if (!await confirmDialog(`Delete the subscription ${title} and all its messages? Its consumers must be closed.`, "Delete")) {
            return null;
        }
        const done = await callApi("subscriptions/delete", { ...key, force: true }, "POST");
        location.hash = "#/subscriptions";
        return `${title} deleted, ${count(done.droppedMessages)} messages discarded`;
    }, "danger");
    const state = h("div");
    const list = needs("receive", h("section", {}, h("h2", {}, "Messages"), messages.root));
    const buttons = needs("administer", h("div", { class: "bar" }, seek(key), purge, deletion));
    const root = h("div", {}, heading(h("h1", {}, title), buttons), state, list);
    return { root, refresh: async () => {
        const [row] = (await callApi("subscriptions", key)).rows;
        buttons.hidden = list.hidden = !row;
        if (!row) {
            render(state, h("p", {}, "This subscription does not exist."));
            return;
        }
        const may = await permissionsOn(`topic://${row.topic}`);
        grant(root, may);
        messages.permit(may.receive);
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
