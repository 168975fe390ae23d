// The list of connections and consumers, and the page of one connection.
import { me, needs } from "./access.js";
import { callApi, findApi } from "./api.js";
import { action, bytes, confirmDialog, count, h, heading, link, render, table, tile, time } from "./page.js";

/** The console's own connections are in-VM. */
function addressOf(row) {
    return row.address.startsWith("vm://") ? "in-VM" : row.address;
}

/** Names a client, with a link to its connection's page for users who may open it. */
export function clientLink(row) {
    const name = row.clientId || row.connection;
    return row.connection && me?.monitor ? h("a", { href: `#/connection/${row.connection}` }, name) : name;
}

function connectionState(row) {
    return row.lost ? h("span", { class: "bad" }, "lost") : row.takesData ? "open" : "not reading";
}

const destinationColumn = { title: "Destination", name: true, show: (row) => link(row.destination) };

const protocolColumn = { title: "Protocol", show: (row) => row.protocol };

const deliveryColumns = [
    { title: "Selector", name: true, show: (row) => row.selector ? h("code", {}, row.selector) : "–" },
    { title: "Since", show: (row) => time(row.sinceMs) },
    { title: "Prefetched", number: true, show: (row) => count(row.prefetched) },
    { title: "Unacknowledged", number: true, show: (row) => count(row.unacknowledged) },
    { title: "Last acknowledged", show: (row) => time(row.acknowledgedMs) },
    { title: "State", show: (row) => row.slow ? h("span", { class: "bad" }, "slow") : row.closed ? "closed" : "open" },
];

export const consumerColumns = [
    { title: "Client", name: true, show: clientLink },
    { title: "User", show: (row) => row.user || "–" },
    { title: "Address", show: addressOf },
    protocolColumn,
    { title: "Name", name: true, show: (row) => row.name || "–" },
    ...deliveryColumns,
];

function closeButton(row) {
    return needs("administerBroker", action("Close…", async () => {
        const text = `Close the connection of ${row.clientId || row.address}? The client cannot resume it, and its application sees a failure.`;
        if (!await confirmDialog(text, "Close")) {
            return null;
        }
        await callApi("connections/close", { connection: row.connection }, "POST");
        return `connection ${row.clientId || row.address} closed`;
    }, "danger"));
}

const amount = (row, value) => row.quota === "sendBytesPerSecond" ? `${bytes(value)}/s` : count(value);
const pressure = (row) => row.throttled ? Number.MAX_VALUE : row.used / Math.max(1, row.limit);

function quotaState(row) {
    const isReached = row.quota !== "sendBytesPerSecond" && row.used >= row.limit;
    return row.throttled || isReached ? h("span", { class: "bad" }, isReached ? "at limit" : "throttled") : "ok";
}

const quotaColumns = [
    { title: "User", name: true, show: (row) => row.user || h("i", {}, "anonymous clients") },
    { title: "Quota", show: (row) => row.quota },
    { title: "Used", number: true, show: (row) => amount(row, row.used) },
    { title: "Limit", number: true, show: (row) => amount(row, row.limit) },
    { title: "Rejections", number: true, show: (row) => count(row.rejections) },
    { title: "State", show: quotaState },
];

export function clients() {
    const root = h("div");
    return { root, refresh: async () => {
        const connections = await callApi("connections");
        const consumers = await callApi("consumers");
        const quotas = (await callApi("quotas")).rows;
        const slow = consumers.rows.filter((row) => row.slow);
        render(root,
            h("h1", {}, "Clients"),
            slow.length > 0 ? h("h2", { class: "bad" }, "Slow consumers") : null,
            slow.length > 0 ? table([destinationColumn, ...consumerColumns], slow) : null,
            quotas.length > 0 ? h("h2", {}, "Quotas") : null,
            quotas.length > 0 ? table(quotaColumns, quotas.sort((one, other) => pressure(other) - pressure(one)).slice(0, 500)) : null,
            heading(h("h2", {}, "Connections"), needs("administerBroker", action("Reload users and permissions", async () => {
                await callApi("reload", {}, "POST");
                return "users and permissions reloaded";
            }))),
            table([
                { title: "Client", name: true, show: clientLink },
                { title: "Name", name: true, show: (row) => row.name },
                { title: "User", show: (row) => row.user || "–" },
                { title: "Address", show: addressOf },
                protocolColumn,
                { title: "Since", show: (row) => time(row.sinceMs) },
                { title: "Sessions", number: true, show: (row) => count(row.sessions) },
                { title: "Consumers", number: true, show: (row) => count(row.consumers) },
                { title: "State", show: connectionState },
                { title: "", show: closeButton },
            ], connections.rows),
            h("h2", {}, "Consumers"),
            table([destinationColumn, ...consumerColumns], consumers.rows.slice(0, 500)));
    } };
}

function identification(row) {
    const protocol = protocolColumn.show(row);
    const entries = { "Connection ID": row.connection, "Client ID": row.clientId, Name: row.name, User: row.user,
        "Client certificate": row.certificateNames, Address: addressOf(row), Since: time(row.sinceMs), State: connectionState(row),
        Protocol: protocol, "Protocol version": protocol === "epona" ? count(row.protocolVersion) : "" };
    return h("dl", {}, Object.entries(entries).flatMap(([name, value]) => [h("dt", {}, name), h("dd", {}, value || "–")]));
}

export function connectionPage(id) {
    const root = h("div");
    return { root, refresh: async () => {
        const { connection: row, rows: consumers } = await findApi("connections/details", { connection: id }) ?? {};
        if (!row) {
            render(root, h("h1", {}, `Connection ${id}`), h("p", {}, "This connection is closed."));
            return;
        }
        render(root,
            heading(h("h1", {}, `Connection ${row.clientId || row.connection}`), closeButton(row)),
            identification(row),
            h("div", { class: "tiles" },
                tile("sessions", count(row.sessions)),
                tile("blocked sessions", count(row.blockedSessions), row.blockedSessions > 0),
                tile("uncommitted sends", count(row.uncommittedSends)),
                tile("consumers", count(row.consumers)),
                tile("unacknowledged", count(consumers.reduce((sum, each) => sum + each.unacknowledged, 0))),
                tile("temporary destinations", count(row.temporaryDestinations)),
                tile("reconnects", count(row.reconnects))),
            h("h2", {}, "Consumers"),
            table([
                destinationColumn,
                { title: "Subscription", name: true, show: (each) => each.subscription || "–" },
                ...deliveryColumns,
            ], consumers.slice(0, 500)));
    } };
}
