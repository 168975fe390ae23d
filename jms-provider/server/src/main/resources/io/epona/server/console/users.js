// The users in force, and what each of them may do.
import { checkBroker } from "./access.js";
import { remembered } from "./lists.js";
import { callApi } from "./api.js";
import { action, count, destinationOf, h, link, render, table, time } from "./page.js";

const PAGE = 20;
const PERMISSIONS = ["send", "receive", "browse", "create", "administer"];
/** Explains the decisions that no line of the permissions file makes. */
const REASONS = { "rule=none": "no rule", "rules=none": "no permissions file", "users=none": "no authentication",
    "role=admin": "role admin", "role=admin is needed": "needs the role admin",
    "role=monitor may not use destinations": "only a monitor" };

export function users() {
    const root = h("div");
    return { root, refresh: async () => {
        const { rows } = await callApi("users");
        const isOpen = rows.length === 1 && rows[0].user === "" && (await callApi("users/permissions")).rows[0].reason === "users=none";
        render(root, h("h1", {}, "Users"),
            h("p", {}, isOpen ? "Authentication is disabled: every client may do everything. Set users in the configuration to enable it."
                : "Choose a user to see their effective permissions. Change users with epona users, and permissions in the permissions file."),
            table([
                { title: "User", name: true, show: (row) =>
                    h("a", { href: `#/user/${encodeURIComponent(row.user)}` }, row.user || h("i", {}, "anonymous clients")) },
                { title: "Roles", name: true, show: (row) => row.roles.join(", ") || "–" },
                { title: "May monitor", show: (row) => row.monitor ? "yes" : "no" },
            ], rows));
    } };
}

function decision(row) {
    return row ? h("span", {}, h("b", { class: row.allowed ? "good" : "bad" }, row.allowed ? "yes" : "no"),
        h("small", { class: "faint" }, row.line > 0 ? ` (line ${row.line})` : ` (${REASONS[row.reason] ?? row.reason})`)) : "–";
}

/** The effective permissions of one user, as the broker decides them. They are loaded on request. */
export function user(name) {
    const search = remembered(h("input", { type: "search", id: "search", "aria-label": "Destination",
        placeholder: "filter by name, or any queue or topic://name" }));
    const result = h("div");
    const load = async () => {
        const text = search.value.trim();
        const found = await callApi("destinations", { search: text, limit: PAGE });
        const existing = found.rows.map((row) => row.destination);
        const names = [...new Set(["broker", ...(/^((queue|topic):\/\/|broker)?$/.test(text) ? [] : [destinationOf(text)]), ...existing])];
        const rows = [];
        // One request each, because a request line has no room for many long names.
        for (const destination of names) {
            rows.push((await callApi("users/permissions", { user: name, destination })).rows);
        }
        const rules = new Map(rows.flat().filter((row) => row.line > 0).map((row) => [row.line, row.reason]));
        render(result,
            h("p", { class: "faint" }, `Checked at ${time(Date.now())}.`),
            table([
                { title: "Destination", name: true, show: ([{ destination }]) => existing.includes(destination) ? link(destination) : destination },
                ...PERMISSIONS.map((permission) =>
                    ({ title: permission, show: (decisions) => decision(decisions.find((row) => row.permission === permission)) })),
            ], rows),
            found.total > PAGE ? h("p", { class: "faint" }, `The first ${PAGE} of ${count(found.total)} destinations. Filter to see others.`) : null,
            rules.size === 0 ? null : h("h2", {}, "Deciding rules"),
            rules.size === 0 ? null : table([
                { title: "Line", show: ([line]) => `line ${line}` },
                { title: "Rule", name: true, show: ([, rule]) => h("code", {}, rule) },
            ], [...rules].sort(([one], [other]) => one - other)));
    };
    const check = action("Check", load, "main");
    search.addEventListener("keydown", (event) => event.key === "Enter" && check.click());
    const root = h("div", {}, h("h1", {}, `Permissions of ${name || "anonymous clients"}`), h("div", { class: "bar" }, search, check), result);
    return { root, refresh: () => result.hasChildNodes() ? checkBroker() : load() };
}
