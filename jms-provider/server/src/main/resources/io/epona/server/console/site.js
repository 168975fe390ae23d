// Site replication as this site sees it. A site that is not the primary can show only this page, and that of its cluster.
import { me } from "./access.js";
import { callApi } from "./api.js";
import { age, bytes, count, findingList, h, render, tile } from "./page.js";

const passiveRoles = {
    none: "This site has no role yet. It serves no clients.",
    standby: "This site is the standby. It serves no clients; use the primary's console for the other pages.",
    seeding: "This site is copying the primary's data. It cannot be promoted until that is complete.",
    fenced: "This site was the primary until the other one was promoted. It serves no clients.",
};

export function site() {
    const root = h("div");
    return { root, refresh: async () => {
        const view = await callApi("site");
        // A standby only repeats the lag that it has last heard from the primary.
        const hasLag = view.role === "primary" || !view.problem;
        render(root,
            h("h1", {}, "Site"),
            h("p", {}, passiveRoles[view.role] ?? "This site is the primary."),
            view.findings.length === 0 ? h("p", { class: "well" }, "Replication works.") : findingList(view.findings),
            h("div", { class: "tiles" },
                tile("role", view.role, view.role === "fenced"),
                tile("epoch", count(view.epoch)),
                tile("lag", !hasLag ? "–" : view.lagMs < 1000 ? `${view.lagMs} ms` : age(view.lagMs)),
                tile("not yet replicated", hasLag ? bytes(view.lagBytes) : "–"),
                tile("other site silent for", view.silentMs < 1000 ? "–" : age(view.silentMs), view.problem === "unreachable")));
    } };
}

let hasSite = null;

/** Whether this node speaks for a site that is not the primary. */
export async function isPassiveSite() {
    return hasSite === true && callApi("site").then((view) => view.role in passiveRoles, () => false);
}

/** Adds the page to the navigation, if there is a second site and the user may see it. */
export async function offerSite() {
    if (me?.monitor) {
        hasSite ??= await callApi("site").then(() => true, (error) => error.status === 404 ? false : null);
    }
    document.getElementById("site").hidden = !hasSite;
}
