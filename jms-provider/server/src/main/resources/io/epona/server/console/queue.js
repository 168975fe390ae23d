// The page of a queue or topic: its statistics, consumers and messages.
import { action, age, bytes, count, h, heading, confirmDialog, destinationOf, laterArrivals, messageCount, render, subscriptionLink, table, tile } from "./page.js";
import { checkBroker, grant, me, needs, permissionsOn } from "./access.js";
import { callApi, findApi } from "./api.js";
import { charts, depthChart, rateChart } from "./charts.js";
import { consumerColumns } from "./clients.js";
import { countSelection, leftWithoutOrigin, messageList, purgeButton, selectionNote } from "./messages.js";
import { routes } from "./routes.js";
import { sendButton } from "./send.js";
import { settingsButton } from "./settings.js";
import { delayed, newSubscription, seek } from "./time.js";

const pauseTargets = { both: "producers and consumers", receivers: "consumers", senders: "producers" };

function pauseNotice(row) {
    return !row.paused ? null : h("ul", { class: "findings" }, h("li", {},
        h("b", {}, "Paused"), ` for ${pauseTargets[row.paused]}${row.pauseReason ? `: ${row.pauseReason}` : ""}`));
}

/** The button that pauses a destination, or resumes a paused one. */
function pauseButton({ destination, paused }) {
    if (paused) {
        return action("Resume", async () => {
            await callApi("destinations/resume", { destination }, "POST");
            return "resumed";
        }, "main");
    }
    return action("Pause…", async () => {
        const choice = await confirmDialog(`Pause ${destination} until it is resumed?`, "Pause", "reason (optional)", pauseTargets);
        if (!choice) {
            return null;
        }
        await callApi("destinations/pause", { destination, who: choice[1], reason: choice[0] }, "POST");
        return "paused";
    });
}

/** Returns a tile for each effective limit, with its overflow policy. */
function limits(row) {
    const shown = [[row.maxMessages, count, "messages"], [row.maxBytes, bytes, "bytes"], [row.maxAgeMs, age, "age"]];
    return shown.filter(([limit]) => limit > 0).map(([limit, show, what]) => tile(`max ${what} (${row.atLimit})`, show(limit)));
}

/** Returns a tile for the delivery rate limit, if there is one. */
function deliveryRate(row) {
    return row.deliveryRate ? [tile(`max out per second${row.throttled ? " (throttled)" : ""}`, row.deliveryRate)] : [];
}

function tiles(row) {
    return [
        tile("messages", count(row.messages), row.deadLetterQueue && row.messages > 0),
        tile("in flight", count(row.inFlight)),
        tile("delayed", count(row.delayed)),
        tile("consumers", count(row.consumers)),
        tile("oldest", age(row.oldestMs)),
        tile("in per second", count(row.inRate)),
        tile("out per second", count(row.outRate)),
        tile("redelivered", count(row.redelivered)),
        tile("ack timeouts", count(row.ackTimeouts)),
        tile("dead-lettered", count(row.deadLettered)),
        tile("evicted by limits", count(row.limited)),
        tile("expired", count(row.expired)),
        tile("size", bytes(row.bytes)),
        ...limits(row),
        ...deliveryRate(row)];
}

const subscriptionColumns = [
    { title: "Subscription", name: true, show: subscriptionLink },
    { title: "Messages", number: true, show: (each) => count(each.messages) },
    { title: "In flight", number: true, show: (each) => count(each.inFlight) },
    { title: "Consumers", number: true, show: (each) => count(each.consumers) },
    { title: "", show: seek },
];

/** Says which permissions a user without statistics lacks for the parts of the page. */
function missingPermissions(uri, may) {
    const parts = uri.startsWith("topic://") ? { send: "Sending", receive: "Using a subscription" } : { send: "Sending", browse: "Listing the messages" };
    const missing = Object.keys(parts).filter((name) => !may[name]).map((name) => `${parts[name]} needs the permission ${name} on ${uri}.`);
    return [...missing, `Statistics need the role monitor, or the permission administer on ${uri}.`].map((text) => h("p", {}, text));
}

export function destinationPage(subject) {
    const uri = /^(queue|topic):\/\//.test(subject) ? subject : destinationOf(subject);
    const name = uri.slice("queue://".length);
    if (name === "") {
        throw new URIError("the destination has no name");
    }
    const isTopic = uri.startsWith("topic://");
    const source = { name: uri, key: { queue: name }, browse: "messages", count: "messages/count", purge: "messages/purge", permission: "browse" };
    const numbers = h("div", { class: "tiles compact" });
    const [consumerSection, routeSection, state] = [h("div"), h("div"), h("div")];
    const messages = isTopic ? null : messageList(source);
    const delays = isTopic ? null : delayed(name);
    const send = needs("send", sendButton(uri));
    const buttons = [settingsButton(uri), send, needs("administer", deletion(uri))];
    const bar = h("div", { class: "bar" });
    const history = charts([rateChart, depthChart], uri);
    const root = h("div", {}, heading(h("h1", {}, uri), bar), state, numbers,
        messages && needs("manageMessages", h("div", {},
            heading(h("h2", {}, "Messages"), needs("administer", actions(source, messages))), messages.root)),
        consumerSection, isTopic ? needs("receive", newSubscription(name)) : null,
        needs("statistics", history.root), routeSection, delays && needs("readMessages", delays.root));
    return { root, refresh: async (isChanged) => {
        const may = await permissionsOn(uri);
        // The broker shows a destination only to monitors and to its administrators.
        const maySee = me?.monitor || may.administer;
        const found = maySee ? await findApi("destinations/stats", { destination: uri }) : await checkBroker();
        const row = found?.destination;
        const hasMessages = maySee ? Boolean(row) : may.browse;
        grant(root, { ...may, statistics: Boolean(row), noStatistics: !row, administer: row && may.administer,
            readMessages: row && may.readMessages, manageMessages: hasMessages, sendBack: row?.deadLetterQueue && may.browse });
        if (hasMessages) {
            messages?.refresh(isChanged, may, row?.delayed);
        }
        if (!row) {
            [numbers, consumerSection, routeSection].forEach((each) => render(each));
            render(state, ...maySee ? [h("p", {}, "This destination does not exist.")] : missingPermissions(uri, may));
            render(bar, send);
            return;
        }
        delays?.refresh(isChanged);
        render(numbers, ...tiles(row));
        render(state, pauseNotice(row), found.wildcardMessages === 0 ? null : h("p", { class: "note" },
            `Wildcard subscriptions hold ${messageCount(found.wildcardMessages)}, which may include those of their other topics.`));
        render(bar, needs("administer", pauseButton(row)), ...buttons);
        render(routeSection, ...await routes(uri, may.administer));
        const consumers = await callApi("consumers", { destination: uri });
        render(consumerSection, h("h2", {}, "Consumers"), table(consumerColumns, consumers.rows),
            ...isTopic ? [h("h2", {}, "Durable subscriptions"), table(subscriptionColumns, found.subscriptions)] : []);
        await history.refresh();
    } };
}

function deletion(uri) {
    return action("Delete…", async () => {
        const { destination, wildcardMessages } = await callApi("destinations/stats", { destination: uri });
        const content = `${uri.startsWith("topic://") ? "its subscriptions and their" : "its"} ${messageCount(destination.messages - wildcardMessages)}`;
        if (!await confirmDialog(`Delete ${uri} with ${content}, even if it is in use? ${laterArrivals()} This cannot be undone.`, "Delete")) {
            return null;
        }
        const done = await callApi("destinations/delete", { destination: uri, force: true }, "POST");
        location.hash = "#/destinations";
        return `${uri} deleted, ${messageCount(done.droppedMessages)} discarded`;
    }, "danger");
}

/** The bulk actions on all messages that match the list's selector. */
function actions(source, messages) {
    const { queue } = source.key;
    const back = action("Send back…", async () => {
        const selector = messages.selector();
        const selection = await countSelection(source, selector);
        if (!await confirmDialog(`Send ${selection.phrase} back to where they came from? ${laterArrivals()}`, "Send back")) {
            return null;
        }
        const done = await callApi("messages/return", { queue, selector }, "POST");
        return `${count(done.returned)} sent back${done.leftInFlight ? `, ${count(done.leftInFlight)} left in flight` : ""}${leftWithoutOrigin(done)}`;
    }, "main");
    const move = action("Move…", async () => {
        const selector = messages.selector();
        const selection = await countSelection(source, selector);
        const target = await confirmDialog(`Move ${selection.phrase} to which queue? ${selectionNote(selection)} ${laterArrivals()}`,
            "Move", "target queue");
        if (!target) {
            return null;
        }
        const done = await callApi("messages/move", { queue, target: destinationOf(target), selector }, "POST");
        return `${count(done.moved)} moved, ${count(done.leftInFlight)} left in flight`;
    });
    const replay = action("Replay…", async () => {
        const selector = messages.selector();
        const from = await confirmDialog(`Replay the messages of ${source.name}${selector && ` matching ${selector}`} from which time?`
            + " The available history depends on retentionMs.", "Replay", "-2h, or 2026-12-19T10:00:00Z");
        return from && `${count((await callApi("messages/replay", { queue, from, selector }, "POST")).replayed)} replayed`;
    });
    return h("div", { class: "bar" }, needs("sendBack", back), move, replay, purgeButton(source, messages));
}
