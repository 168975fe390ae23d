// The page of the shards, and the banner for results that leave some of them out.
import { me } from "./access.js";
import { callApi, takeMissingShards } from "./api.js";
import { count, findingList, h, render, table } from "./page.js";

let isSharded = null;

const ifReachable = (show) => (shard) => shard.reachable ? show(shard) : "–";

const shardColumns = [
    { title: "Shard", show: (shard) => `${shard.shard}` },
    { title: "Address", name: true, show: (shard) => shard.address },
    { title: "State", show: (shard) => shard.reachable ? "up" : h("span", { class: "bad" }, "unreachable") },
    { title: "Map version", number: true, show: ifReachable((shard) => count(shard.version)) },
    { title: "Messages", number: true, show: ifReachable((shard) => count(shard.messages)) },
    { title: "In doubt", number: true, show: ifReachable((shard) => count(shard.inDoubt)) },
];

const ruleColumns = [
    { title: "Destinations", name: true, show: (rule) => rule.destinations },
    { title: "Shards", show: (rule) => rule.shards.join(", ") },
    { title: "Ordered", show: (rule) => rule.unordered ? "no" : "yes" },
    { title: "Move", show: (rule) => rule.move || "–" },
];

export function shards() {
    const root = h("div");
    return { root, refresh: async () => {
        const map = await callApi("shards");
        isSharded = map.version > 0;
        if (map.version === 0) {
            render(root, h("h1", {}, "Shards"), h("p", {}, "This broker has no shards."));
            return;
        }
        render(root,
            h("h1", {}, "Shards"),
            map.findings.length === 0 ? h("p", { class: "well" }, "All shards respond and agree.") : findingList(map.findings),
            map.warnings.length === 0 ? null : findingList(map.warnings),
            table(shardColumns, map.shards),
            h("h2", {}, "Placement rules"),
            table(ruleColumns, [...map.rules, { destinations: "all others", shards: [0] }]),
            map.task ? h("p", {}, `In progress: ${map.task}.`) : null,
            map.blockers.length === 0 ? null : h("h2", {}, "The move waits for"),
            map.blockers.length === 0 ? null : h("ul", {}, map.blockers.map((blocker) => h("li", {}, blocker))),
            h("p", { class: "faint" }, "Budgets, charts, users, journal and cluster are those of the shard that serves this console."));
    } };
}

/** Adds the page to the navigation, unless there are no shards or the user may not see them. */
export async function offerShards() {
    if (me?.monitor) {
        isSharded ??= await callApi("shards").then((map) => map.version > 0, () => null);
    }
    document.getElementById("shards").hidden = !isSharded;
}

/** Shows which shards the responses since the last call have left out. */
export function showMissingShards() {
    const missing = takeMissingShards();
    const banner = document.getElementById("partial");
    const text = missing.length === 0 ? ""
        : `Results are partial: ${missing.length === 1 ? `shard ${missing[0]} is` : `shards ${missing.join(", ")} are`} unreachable.`;
    // A screen reader would announce each assignment.
    if (banner.textContent !== text) {
        banner.textContent = text;
    }
    banner.hidden = text === "";
}
