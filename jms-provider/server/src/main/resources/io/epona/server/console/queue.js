// The page of a queue or topic: its statistics, consumers and messages.
import { action, age, callApi, bytes, count, h, heading, confirmDialog, render, showStatus, subscriptionLink, table, tile, time } from "./page.js";
import { grant, mayList, me, needs, permissionsOn } from "./access.js";
import { charts, depthChart, rateChart } from "./charts.js";
import { consumerColumns } from "./clients.js";
import { indentJson } from "./exact.js";
import { routes } from "./routes.js";
import { sendButton } from "./send.js";
import { settingsButton } from "./settings.js";
import { delayed, newSubscription, seek } from "./time.js";

const PAGE = 20;

const causes = { expired: "expired", maxDeliveries: "too many deliveries", rejected: "rejected by a consumer",
    limit: "limit exceeded" };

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

/** The page of a destination. Its message list reloads only on request, so that it stays still while it is read. */
export function destinationPage(uri) {
    const name = uri.slice("queue://".length);
    const isTopic = uri.startsWith("topic://");
    const numbers = h("div", { class: "tiles compact" });
    const consumerSection = h("div");
    const routeSection = h("div");
    const state = h("div");
    const messages = isTopic ? null : messageList({ browse: "messages", purge: "messages/purge", key: { queue: name } });
    const send = needs("send", sendButton(uri, () => messages?.load()));
    const buttons = [settingsButton(uri), send, needs("administer", deletion(uri))];
    const bar = h("div", { class: "bar" });
    const history = charts([rateChart, depthChart], uri);
    const root = h("div", {}, heading(h("h1", {}, uri), bar), state, numbers,
        messages && needs("manageMessages", heading(h("h2", {}, "Messages"), needs("administer", actions(name, uri, messages)))),
        messages && needs("browse", messages.root), consumerSection, isTopic ? needs("receive", newSubscription(name)) : null,
        needs("statistics", history.root), routeSection, isTopic ? null : needs("readMessages", delayed(name)));
    return { root, refresh: async () => {
        const may = await permissionsOn(uri);
        const found = mayList() ? await callApi("destinations", { search: uri, limit: 1000 }) : { rows: [] };
        const row = found.rows.find((each) => each.destination === uri);
        const isListed = row !== undefined;
        grant(root, { ...may, statistics: isListed, administer: isListed && may.administer, readMessages: isListed && may.readMessages,
            manageMessages: may.browse || isListed && may.administer });
        messages?.permit(may.browse);
        if (!row) {
            // The broker lists a destination only to monitors and to its administrators.
            const reason = me?.monitor || may.administer ? "This destination does not exist."
                : "Statistics need the role monitor, or the permission administer.";
            numbers.replaceChildren();
            consumerSection.replaceChildren();
            routeSection.replaceChildren();
            render(state, h("p", {}, reason));
            render(bar, send);
            return;
        }
        messages?.showOrigins(row.deadLetterQueue);
        numbers.replaceChildren(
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
            ...deliveryRate(row));
        render(state, pauseNotice(row));
        render(bar, needs("administer", pauseButton(row)), ...buttons);
        render(routeSection, ...await routes(uri, may.administer));
        const consumers = await callApi("consumers", { destination: uri });
        render(consumerSection, h("h2", {}, "Consumers"), table(consumerColumns, consumers.rows));
        if (isTopic) {
            const subscriptions = await callApi("subscriptions", { topic: name });
            consumerSection.append(h("h2", {}, "Durable subscriptions"), table([
                { title: "Subscription", name: true, show: subscriptionLink },
                { title: "Messages", number: true, show: (each) => count(each.messages) },
                { title: "In flight", number: true, show: (each) => count(each.inFlight) },
                { title: "Consumers", number: true, show: (each) => count(each.consumers) },
                { title: "", show: seek },
            ], subscriptions.rows));
        }
        await history.refresh();
    } };
}

function deletion(uri) {
    return action("Delete…", async () => {
        if (!await confirmDialog(`Delete ${uri} and all its messages, even if it is in use?`, "Delete")) {
            return null;
        }
        const done = await callApi("destinations/delete", { destination: uri, force: true }, "POST");
        location.hash = "#/destinations";
        return `${uri} deleted, ${count(done.droppedMessages)} messages discarded`;
    }, "danger");
}

/** The bulk actions on all messages that match the list's selector. */
function actions(queue, uri, messages) {
    /** @param run gets the selector, and a phrase for the messages that it selects */
    const bulk = (name, run, style) => action(name, async () => {
        const selector = await messages.showSelection();
        return run(selector, selector ? `the messages of ${uri} matching ${selector}` : `all messages of ${uri}`);
    }, style);
    const back = bulk("Send back…", async (selector, selection) => {
        if (!await confirmDialog(`Send ${selection} back to where they came from?`, "Send back")) {
            return null;
        }
        const done = await callApi("messages/return", { queue, selector }, "POST");
        await messages.load();
        return `${count(done.returned)} sent back${leftWithoutOrigin(done)}`;
    }, "main");
    back.hidden = true;
    messages.showOrigins = (isShown) => { back.hidden = !isShown; };
    return h("div", { class: "bar" }, needs("browse", back),
        bulk("Move…", async (selector, selection) => {
            const target = await confirmDialog(`Move ${selection} to which queue?`, "Move", "target queue name");
            if (!target) {
                return null;
            }
            const done = await callApi("messages/move", { queue, target, selector }, "POST");
            await messages.load();
            return `${count(done.moved)} moved, ${count(done.leftInFlight)} left in flight`;
        }),
        bulk("Replay…", async (selector, selection) => {
            const from = await confirmDialog(`Replay ${selection} from which time? The available history depends on retentionMs.`,
                "Replay", "-2h, or 2026-12-19T10:00:00Z");
            if (!from) {
                return null;
            }
            const done = await callApi("messages/replay", { queue, from, selector }, "POST");
            await messages.load();
            return `${count(done.replayed)} replayed`;
        }),
        bulk("Purge…", async (selector, selection) => {
            if (!await confirmDialog(`Remove ${selection}? This cannot be undone.`, "Remove")) {
                return null;
            }
            const done = await callApi("messages/purge", { queue, selector }, "POST");
            await messages.load();
            return `${count(done.purged)} removed, ${count(done.leftInFlight)} left in flight`;
        }, "danger"));
}

/** @param source the API paths that browse and purge a queue or subscription, and the parameters that name it */
export function messageList(source) {
    const search = h("input", { type: "text", "aria-label": "Selector", placeholder: "selector, such as priority = 'high'" });
    const list = h("div");
    const from = h("span", { class: "faint" });
    let offset = 0;
    let selector = "";
    let isPermitted = false;
    const load = async () => {
        if (!isPermitted) {
            return;
        }
        const page = await callApi(source.browse, { ...source.key, selector, offset, limit: PAGE });
        list.replaceChildren(...page.rows.map((row) => message(source, row, load)));
        from.textContent = page.rows.length === 0 ? "no messages" : `${offset + 1} to ${offset + page.rows.length}`;
        previous.disabled = offset === 0;
        next.disabled = !page.more;
    };
    const step = (by) => async () => {
        offset = Math.max(0, offset + by);
        await load();
    };
    const previous = action("Previous", step(-PAGE));
    const next = action("Next", step(PAGE));
    const show = async () => {
        selector = search.value.trim();
        offset = 0;
        await load();
    };
    const find = action("Show", show);
    /** Returns the selector in the field, once the list shows it, so that a bulk action affects what the user sees. */
    const showSelection = async () => {
        const typed = search.value.trim();
        if (typed !== selector) {
            await show();
        }
        return typed;
    };
    search.addEventListener("keydown", (event) => event.key === "Enter" && find.click());
    /** Loads the first page once the user is known to have the permission. */
    const permit = (mayRead) => {
        const isNew = mayRead && !isPermitted;
        isPermitted = mayRead;
        if (isNew) {
            find.click();
        }
    };
    return { root: h("section", {}, h("div", { class: "bar" }, search, find, previous, next, from), list),
        load, permit, showSelection };
}

function message(source, row, load) {
    const origin = row.properties.JMS_Epona_OriginalDestination;
    const cause = row.properties.JMS_Epona_DeadLetterCause;
    const one = { ...source.key, id: row.id ?? "" };
    const subscription = origin?.startsWith?.("topic://") ? row.properties.JMS_Epona_OriginalSubscription : null;
    const place = subscription ? `the subscription ${subscription} of ${origin}` : origin;
    const reason = cause ? ` · ${causes[cause] ?? cause}, from ${place}` : "";
    const summary = h("summary", {}, `${time(row.timestampMs)} · ${row.id ?? "no ID"}`,
        h("span", { class: "bad" }, reason), h("div", { class: "faint" }, row.body.slice(0, 250)));
    const details = h("details", { class: "message" }, summary);
    details.addEventListener("toggle", () => {
        if (details.open && details.childElementCount === 1) {
            details.append(h("div", {}, body(source, row), fields(row), row.id ? needs("administer", h("div", { class: "bar" },
                cause && one.queue && (subscription || origin?.startsWith("queue://")) ? sendBack(one.queue, row, place, load) : null,
                action("Remove…", async () => {
                    if (!await confirmDialog("Remove this message? This cannot be undone.", "Remove")) {
                        return null;
                    }
                    const done = await callApi(source.purge, one, "POST");
                    await load();
                    return `${done.purged} removed`;
                }, "danger"))) : null));
        }
    });
    return details;
}

function leftWithoutOrigin(done) {
    return done.leftWithoutOrigin ? `, ${count(done.leftWithoutOrigin)} left with nowhere to return to` : "";
}

/** The button that returns one dead letter. That is a move, so the user must also administer its origin. */
function sendBack(queue, row, place, load) {
    const origin = row.properties.JMS_Epona_OriginalDestination;
    const equals = (name, value) => value == null ? `${name} IS NULL` : `${name} = '${String(value).replaceAll("'", "''")}'`;
    // The dead letters of a topic's subscriptions have the same id.
    const selector = ["Destination", "ClientId", "Subscription"].map((part) => `JMS_Epona_Original${part}`)
        .map((name) => equals(name, row.properties[name])).concat(equals("JMSMessageID", row.id)).join(" AND ");
    const button = action("Send back", async () => {
        const done = await callApi("messages/return", { queue, selector }, "POST");
        await load();
        return `${done.returned} sent back to ${place}${leftWithoutOrigin(done)}`;
    }, "main");
    button.hidden = true;
    permissionsOn(origin).then((may) => button.hidden = !may.administer, (error) => showStatus(error.message, true));
    return button;
}

function fields(row) {
    const { properties, numericProperties, body: ignored, bodyKind, bodyLength, ...head } = row;
    const times = ([name, value]) => name.endsWith("Ms") ? [name.slice(0, -2), time(value, true)] : [name, value];
    // The broker's text of a number is exact. A parsed one may be rounded, or have lost its sign or decimal point.
    const typed = ([name, value]) => Object.hasOwn(numericProperties, name)
        ? [name, numericProperties[name].value, numericProperties[name].type] : [name, value, value === null ? "null" : typeof value];
    return table([
        { title: "Field", name: true, show: ([name]) => name },
        { title: "Value", name: true, show: ([, value]) => h("span", { class: "value" }, String(value)) },
        { title: "Type", show: ([, , type]) => h("span", { class: "faint" }, type ?? "header") },
    ], [...Object.entries(head).map(times), ...Object.entries(properties).map(typed)]);
}

/** Shows the body as text, as formatted JSON or as a hex dump. */
function body(source, row) {
    const shown = h("pre", { tabindex: 0 });
    let whole = row.body;
    const isBase64 = ["bytes", "object"].includes(row.bodyKind);
    const raw = () => isBase64
        ? Uint8Array.from(atob(whole.slice(0, whole.length - whole.length % 4)), (char) => char.charCodeAt(0))
        : new TextEncoder().encode(whole);
    const forms = {
        Text: () => isBase64 ? new TextDecoder().decode(raw()) : whole,
        JSON: () => indentJson(forms.Text()),
        Hex: () => hex(raw()),
    };
    let form = "Text";
    const show = (name) => {
        form = name;
        try {
            shown.textContent = forms[name]();
        } catch (error) {
            shown.textContent = `not ${name}: ${error.message}`;
        }
        buttons.forEach((button) => button.setAttribute("aria-pressed", button.textContent === name));
    };
    const buttons = Object.keys(forms).map((name) => h("button", { type: "button", onclick: () => show(name) }, name));
    if (!whole && row.bodyLength > 0) {
        return h("div", { class: "faint" }, `${row.bodyKind} of ${count(row.bodyLength)} bytes, too large to show`);
    }
    const rest = row.bodyLength > whole.length && row.id ? action(`Show all ${count(row.bodyLength)} characters`, async () => {
        const page = await callApi(source.browse, { ...source.key, id: row.id, limit: 1, bodyLimit: 33554432 });
        whole = page.rows[0]?.body ?? whole;
        show(form);
        rest.remove();
        return null;
    }) : null;
    show(form);
    return h("div", {}, h("div", { class: "bar" }, buttons, rest, h("span", { class: "faint" }, row.bodyKind)), shown);
}

function hex(data) {
    const lines = [];
    for (let at = 0; at < data.length; at += 16) {
        const part = [...data.slice(at, at + 16)];
        const codes = part.map((each) => each.toString(16).padStart(2, "0")).join(" ");
        const text = part.map((each) => each > 31 && each < 127 ? String.fromCharCode(each) : ".").join("");
        lines.push(`${at.toString(16).padStart(8, "0")}  ${codes.padEnd(47)}  ${text}`);
    }
    return lines.join("\n");
}
