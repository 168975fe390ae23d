// The messages of a queue or durable subscription, and what a bulk action needs to know about them.
import { action, confirmDialog, count, h, messageCount, render, showError, table, time } from "./page.js";
import { needs, permissionsOn } from "./access.js";
import { callApi } from "./api.js";
import { indentJson } from "./exact.js";
import { pager, recall, reloading, remember } from "./lists.js";

const PAGE = 20;

const causes = { expired: "expired", maxDeliveries: "too many deliveries", rejected: "rejected by a consumer",
    limit: "limit exceeded" };

/** The names by which selectors know the headers. */
const headerNames = { id: "JMSMessageID", timestampMs: "JMSTimestamp", priority: "JMSPriority", persistent: "JMSDeliveryMode",
    expirationMs: "JMSExpiration", deliveryCount: "JMSXDeliveryCount", destination: "JMSDestination",
    correlationId: "JMSCorrelationID", type: "JMSType" };

/**
 * The selector field, and the list of the messages that match it.
 *
 * @param source the `name` of a queue or subscription, the `key` that names it in a request, the API paths that `browse`,
 *     `count` and `purge` it, and the `permission` to browse it
 */
export function messageList(source) {
    let selector = recall("selector", "");
    const search = h("input", { type: "text", "aria-label": "Selector", value: selector,
        placeholder: "selector, such as JMSPriority > 4 AND region = 'eu'" });
    const list = h("div");
    const remark = h("p", { class: "note" });
    const rows = messageRows(source, list);
    const pages = pager(PAGE, (range) => callApi(source.browse, { ...source.key, selector, ...range }), rows.show, "no messages");
    const loader = reloading(pages.load, () => [list, pages.controls.at(-1)].forEach((each) => render(each)));
    const apply = () => {
        if (search.value.trim() !== selector) {
            remember("selector", selector = search.value.trim());
            pages.rewind();
        }
        dispatchEvent(new Event("refresh"));
    };
    search.addEventListener("keydown", (event) => event.key === "Enter" && apply());
    const controls = [action("Show", apply), ...pages.controls].map((each) => needs(source.permission, each));
    return {
        root: h("section", {}, h("div", { class: "bar" }, search, controls), remark, needs(source.permission, h("div", {}, loader.note, list))),
        /** @param may the user's permissions on the queue or topic */
        refresh(isChanged, may, delayedCount) {
            search.hidden = !may[source.permission] && !may.administer;
            render(remark, !may[source.permission]
                ? `Listing the messages needs the permission ${source.permission} on ${may.destination}.`
                    + (may.administer ? " The actions apply to those that match the selector." : "")
                : delayedCount > 0 ? `The list leaves out messages that are not due yet; ${count(delayedCount)} delayed.` : null);
            if (isChanged) {
                rows.dropDeparted();
            }
            if (may[source.permission]) {
                loader.refresh(isChanged);
            }
        },
        /** Applies the selector in the field, and returns it. */
        selector() {
            apply();
            return selector;
        },
    };
}

/** Shows rows in a list. A message that the user has opened stays there even if it leaves the page, with a note. */
function messageRows(source, list) {
    let shown = [];
    const show = (rows) => {
        const left = [...shown];
        const current = rows.map((row) => {
            const key = JSON.stringify(row, (name, value) => typeof value === "bigint" ? `${value}` : value);
            const same = left.findIndex((each) => each.key === key);
            return same >= 0 ? left.splice(same, 1)[0] : { key, id: row.id, element: message(source, row) };
        });
        const opened = left.filter((each) => each.element.open);
        current.forEach((each) => each.element.open ||= opened.some(({ id }) => id && id === each.id));
        const departed = opened.filter(({ id }) => !id || current.every((each) => each.id !== id));
        shown = [...departed, ...current];
        shown.forEach((each) => each.element.classList.toggle("departed", departed.includes(each)));
        render(list, ...shown.map((each) => each.element));
    };
    return { show, dropDeparted: () => shown = shown.filter((each) => !each.element.classList.contains("departed")) };
}

/**
 * Counts the messages that a bulk action would take now, including delayed ones.
 *
 * @returns their number as `messages`, the number `inFlight`, and a `phrase` for them
 */
export async function countSelection(source, selector) {
    const matching = selector ? ` matching ${selector}` : "";
    // A shard of an earlier release cannot count.
    const found = await callApi(source.count, { ...source.key, selector })
        .catch((error) => error.message.startsWith("EPONA-5001") ? {} : Promise.reject(error));
    const amount = found.messages === undefined ? "an unknown number of messages" : messageCount(found.messages);
    return { ...found, phrase: `${amount} of ${source.name}${matching}` };
}

/** The sentence in the dialog of a bulk action about messages that the list does not show, or that the action skips. */
export function selectionNote({ inFlight }) {
    return `That includes any delayed ones${inFlight > 0 ? `, but not the ${count(inFlight)} in flight` : ""}.`;
}

/** The button that purges the selected messages. It removes only those that its dialog has counted. */
export function purgeButton(source, messages, isCatchingUp = () => false) {
    return action("Purge…", async () => {
        const selector = messages.selector();
        const selection = await countSelection(source, selector);
        const endsCatchUp = isCatchingUp();
        if (selection.messages === 0 && !endsCatchUp) {
            return `nothing to remove: ${selection.phrase}, apart from ${count(selection.inFlight)} in flight`;
        }
        const extent = endsCatchUp ? "The subscription is catching up, and also skips the rest of its history."
            : selection.messages === undefined ? "" : "Messages that arrive from now on stay.";
        if (!await confirmDialog(`Remove ${selection.phrase}? ${selectionNote(selection)} ${extent} This cannot be undone.`, "Remove")) {
            return null;
        }
        const { messages: limit = "", lastMessage = "" } = endsCatchUp ? {} : selection;
        const done = await callApi(source.purge, { ...source.key, selector, limit, lastMessage }, "POST");
        const left = await countSelection(source, selector).catch(() => ({}));
        return `${count(done.purged)} removed, ${count(left.inFlight ?? done.leftInFlight)} left in flight`
            + (left.messages > 0 ? `, ${count(left.messages)} matching left` : "");
    }, "danger");
}

function message(source, row) {
    const origin = row.properties.JMS_Epona_OriginalDestination;
    const cause = row.properties.JMS_Epona_DeadLetterCause;
    const one = { ...source.key, id: row.id ?? "" };
    const subscription = origin?.startsWith?.("topic://") ? row.properties.JMS_Epona_OriginalSubscription : null;
    const place = subscription ? `the subscription ${subscription} of ${origin}` : origin;
    // A message keeps the properties of a dead letter when it returns.
    const isDeadLetter = cause && one.queue && origin !== source.name;
    const summary = h("summary", {}, `${time(row.timestampMs)} · ${row.id ?? "no ID"}`,
        isDeadLetter ? h("span", { class: "bad" }, ` · ${causes[cause] ?? cause}, from ${place}`) : cause ? " · sent back" : null,
        h("b", { class: "departure" }, " · no longer on this page"), h("div", { class: "faint" }, row.body.slice(0, 250)));
    const details = h("details", { class: "message" }, summary);
    const remove = action("Remove…", async () => {
        if (!await confirmDialog("Remove this message? This cannot be undone.", "Remove")) {
            return null;
        }
        const done = await callApi(source.purge, one, "POST");
        details.open = false;
        return `${done.purged} removed${done.leftInFlight > 0 ? `, ${done.leftInFlight} left in flight` : ""}`;
    }, "danger");
    details.addEventListener("toggle", () => {
        if (details.open && details.childElementCount === 1) {
            const canReturn = isDeadLetter && (subscription || origin?.startsWith?.("queue://"));
            details.append(h("div", {}, body(source, row), fields(row), row.id ? needs("administer", h("div", { class: "bar actions" },
                canReturn ? sendBack(one.queue, row, place) : null, remove)) : null));
        }
    });
    return details;
}

export function leftWithoutOrigin(done) {
    return done.leftWithoutOrigin ? `, ${count(done.leftWithoutOrigin)} left with nowhere to return to` : "";
}

/** The button that returns one dead letter. That is a move, so the user must also administer its origin. */
function sendBack(queue, row, place) {
    const origin = row.properties.JMS_Epona_OriginalDestination;
    const equals = (name, value) => value == null ? `${name} IS NULL` : `${name} = '${String(value).replaceAll("'", "''")}'`;
    // The dead letters of a topic's subscriptions have the same id.
    const selector = ["Destination", "ClientId", "Subscription"].map((part) => `JMS_Epona_Original${part}`)
        .map((name) => equals(name, row.properties[name])).concat(equals("JMSMessageID", row.id)).join(" AND ");
    const button = action("Send back", async () => {
        const done = await callApi("messages/return", { queue, selector }, "POST");
        button.closest("details").open = false;
        return `${done.returned} sent back to ${place}${leftWithoutOrigin(done)}`;
    }, "main");
    button.hidden = true;
    permissionsOn(origin).then((may) => button.hidden = !may.administer, showError);
    return button;
}

function fields(row) {
    const { properties, numericProperties } = row;
    const header = (key) => [headerNames[key], key === "persistent" ? row[key] ? "PERSISTENT" : "NON_PERSISTENT"
        : key.endsWith("Ms") && row[key] !== 0 ? `${row[key]} (${time(row[key], true)})` : row[key]];
    // The broker's text of a number is exact. A parsed one may be rounded, or have lost its sign or decimal point.
    const typed = ([name, value]) => Object.hasOwn(numericProperties, name)
        ? [name, numericProperties[name].value, numericProperties[name].type] : [name, value, value === null ? "null" : typeof value];
    const headers = Object.keys(headerNames).filter((key) => key in row && !Object.hasOwn(properties, headerNames[key]));
    return table([
        { title: "Field", name: true, show: ([name]) => name },
        { title: "Value", name: true, show: ([, value]) => h("span", { class: "value" }, String(value)) },
        { title: "Type", show: ([, , type]) => h("span", { class: "faint" }, type ?? "header") },
    ], [...headers.map(header), ...Object.entries(properties).map(typed)]);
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
