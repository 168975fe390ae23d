// The cluster as this node sees it. It is the only page that a follower can show.
import { me, needs } from "./access.js";
import { callApi } from "./api.js";
import { action, age, bytes, count, findingList, h, confirmDialog, render, table, tile } from "./page.js";
import { isPassiveSite } from "./site.js";

function label(role) {
    return role.replace("_", " ");
}

function memberColumns(view) {
    const ifReachable = (show) => (member) => member.role === "unreachable" ? "–" : show(member);
    return [
        { title: "Node", show: (member) => member.node === view.node ? `${member.node} (this node)` : `${member.node}` },
        { title: "Address", name: true, show: (member) => member.address },
        { title: "Role", show: (member) => h("span", { class: member.healthy && !member.alarm ? undefined : "bad" },
            label(member.role) + (member.alarm ? ", diverged" : "")) },
        { title: "Term", number: true, show: (member) => member.term < 0 ? "–" : count(member.term) },
        { title: "Log position", number: true, show: (member) => count(member.logPosition) },
        { title: "Lag", number: true, show: (member) => view.leader < 0 ? "–" : bytes(member.behind) + (member.lagMs < 1000 ? "" : `, ${age(member.lagMs)}`) },
        { title: "Silent for", number: true, show: (member) => member.silentMs < 1000 ? "–" : age(member.silentMs) },
        { title: "Max effects version", number: true, show: (member) => count(member.supportedEffectsVersion) },
        { title: "Encrypted", show: ifReachable((member) => member.encrypted ? "yes" : "no") },
        { title: "Can stop", show: ifReachable((member) => member.canStop ? "yes" : "no") },
    ];
}

function leadership(view) {
    if (view.leader === view.node) {
        return `This is node ${view.node}, the leader.`;
    }
    const self = `This is node ${view.node} (${label(view.role)}).`;
    return view.leader < 0 ? `${self} No leader is known.`
        : `${self} Node ${view.leader} at ${view.members[view.leader].address.replace(/:\d+$/, "")} is the leader; use its console for the other pages.`;
}

async function stepDown() {
    if (!await confirmDialog("Make the leader step down? Clients pause until a new leader is elected.", "Step down")) {
        return null;
    }
    return `node ${(await callApi("cluster/step-down", {}, "POST")).leader} is the leader`;
}

export function cluster() {
    const root = h("div");
    return { root, refresh: async () => {
        const view = await callApi("cluster");
        const canStepDown = view.leader === view.node && !await isPassiveSite();
        render(root,
            h("h1", {}, "Cluster"),
            h("p", {}, leadership(view)),
            view.findings.length === 0 ? h("p", { class: "well" }, "All members are healthy.") : findingList(view.findings),
            h("div", { class: "tiles" },
                tile("healthy members", `${view.healthy} of ${view.members.length}`, view.healthy < view.members.length),
                tile("quorum", count(view.quorum), !view.majority),
                tile("elections", count(view.elections)),
                tile("resyncs", count(view.resyncs)),
                view.resyncTotalBytes > 0 ? tile(`resynced of ${bytes(view.resyncTotalBytes)}`, bytes(view.resyncCopiedBytes)) : null,
                tile("dropped datagrams", count(view.droppedDatagrams), view.droppedDatagrams > 0),
                tile("effects version", count(view.effectsVersion))),
            h("h2", {}, "Members"),
            table(memberColumns(view), view.members),
            canStepDown ? h("div", { class: "bar" }, needs("administerBroker", action("Step down…", stepDown, "danger"))) : null,
            view.clusterId ? h("p", { class: "faint" }, `Cluster ID ${view.clusterId}`) : null);
    } };
}

/** Whether this is a node of a cluster that is not its leader. */
export function isFollower() {
    return callApi("cluster").then((view) => view.role !== "leader", () => false);
}

let isClustered = null;

/** Adds the page to the navigation, unless this is a single broker or the user may not see it. */
export async function offerCluster() {
    if (me?.monitor) {
        isClustered ??= await callApi("cluster").then(() => true, (error) => error.status === 404 ? false : null);
    }
    document.getElementById("cluster").hidden = !isClustered;
}
