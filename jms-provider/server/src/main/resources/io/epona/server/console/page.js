// Building blocks shared by all pages. Data from the broker is always inserted as text, never as HTML.

/** The zone of all times shown: the user's choice, or the browser's own. */
export const timeZone = chosenZone() ?? new Intl.DateTimeFormat().resolvedOptions().timeZone;

function chosenZone() {
    try {
        return localStorage.getItem("timeZone");
    } catch {
        // The browser blocks storage.
        return null;
    }
}

/** Creates an element with the given attributes and children, which are elements or text. */
export function h(name, properties, ...content) {
    const element = document.createElement(name);
    for (const [key, value] of Object.entries(properties ?? {})) {
        if (key.startsWith("on")) {
            element.addEventListener(key.slice(2), value);
        } else if (value !== undefined && value !== null && value !== false) {
            element.setAttribute(key, value === true ? "" : value);
        }
    }
    element.append(...content.flat().filter((part) => part !== undefined && part !== null));
    return element;
}

/** A table with so many columns gets a smaller font, so that it fits the screen of a laptop. */
const DENSE_COLUMNS = 8;

/** Completes what a user has typed as a destination: a name without a prefix is that of a queue. */
export function destinationOf(text) {
    const name = text.trim();
    return name === "" || /^(queue|topic):\/\//.test(name) ? name : `queue://${name}`;
}

export function messageCount(value) {
    return `${count(value)} ${value === 1 ? "message" : "messages"}`;
}

/** The sentence after a count in a dialog whose action also takes the messages that arrive while it is open. */
export function laterArrivals() {
    return `The count is from ${time(Date.now())}, and messages that arrive after it are included.`;
}

export function count(value) {
    return value === null || value === undefined ? "–" : value.toLocaleString("en");
}

export function bytes(value) {
    const units = ["B", "KiB", "MiB", "GiB", "TiB"];
    let unit = 0;
    let rest = Number(value);
    while (rest >= 1024 && unit < units.length - 1) {
        rest /= 1024;
        unit++;
    }
    return `${unit === 0 ? rest : rest.toFixed(1)} ${units[unit]}`;
}

export function age(ms) {
    const seconds = Math.floor(Number(ms) / 1000);
    const steps = [[86400, "d"], [3600, "h"], [60, "min"]];
    for (const [length, unit] of steps) {
        if (seconds >= length) {
            return `${Math.floor(seconds / length)} ${unit}`;
        }
    }
    return ms === 0 ? "–" : `${seconds} s`;
}

export function duration(ns) {
    const inUnit = (length, unit) => `${Number((Number(ns) / length).toPrecision(3))} ${unit}`;
    return !(ns >= 0) ? "–" : ns > 1e15 ? "longer" : ns < 1e9 ? inUnit(1e6, "ms") : inUnit(1e9, "s");
}

const timeParts = new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "short", hourCycle: "h23", year: "numeric",
    month: "2-digit", day: "2-digit", hour: "2-digit", minute: "2-digit", second: "2-digit", fractionalSecondDigits: 3 });

/** Formats a time with its zone, to the second or exactly. One that no date can hold stays a number. */
export function time(ms, isExact = false) {
    const date = new Date(Number(ms));
    if (ms === 0 || isNaN(date)) {
        return ms === 0 ? "–" : `${ms} ms`;
    }
    const part = Object.fromEntries(timeParts.formatToParts(date).map(({ type, value }) => [type, value]));
    const fraction = isExact ? `.${part.fractionalSecond}` : "";
    return `${part.year}-${part.month}-${part.day} ${part.hour}:${part.minute}:${part.second}${fraction} ${part.timeZoneName}`;
}

/** The content that waits for the user to release the pointer or to deselect text, by its element. */
const postponed = new Map();
let postponedSinceMs = 0;
let isPressed = false;

/** Replaces the children of an element. That takes neither the keyboard focus, nor a click or selected text, from the user. */
export function render(root, ...content) {
    const selection = getSelection();
    if (isPressed || !selection.isCollapsed && selection.containsNode(root, true)) {
        postponedSinceMs = postponed.size === 0 ? Date.now() : postponedSinceMs;
        postponed.set(root, content);
        document.getElementById("held").textContent = selection.isCollapsed ? ""
            : `Selected text has not been updated since ${time(postponedSinceMs)}.`;
        return;
    }
    postponed.delete(root);
    const focusable = "a, button, input, summary";
    const at = [...root.querySelectorAll(focusable)].indexOf(document.activeElement);
    const nodes = content.filter((part) => part !== null).map((part) => part instanceof Node ? part : new Text(part));
    // A child that stays is not detached, so it keeps its scroll position.
    [...root.childNodes].filter((node) => !nodes.includes(node)).forEach((node) => node.remove());
    nodes.forEach((node, index) => root.childNodes[index] === node || root.insertBefore(node, root.childNodes[index] ?? null));
    if (at >= 0 && !root.contains(document.activeElement)) {
        root.querySelectorAll(focusable)[at]?.focus({ preventScroll: true });
    }
}

function renderPostponed() {
    [...postponed].forEach(([root, content]) => render(root, ...content));
    if (postponed.size === 0) {
        document.getElementById("held").textContent = "";
    }
}

// A menu may swallow the release, which the next movement then reveals. The timer lets the click go first.
for (const type of ["pointerdown", "pointermove", "pointerup", "pointercancel"]) {
    addEventListener(type, (event) => {
        const wasPressed = isPressed;
        isPressed = event.buttons === 1 && type !== "pointercancel";
        if (wasPressed && !isPressed) {
            setTimeout(renderPostponed);
        }
    });
}
document.addEventListener("selectionchange", renderPostponed);
// A button does not end a selection by itself, and its result must be shown.
addEventListener("click", (event) => event.target.closest("button") && !getSelection().isCollapsed && getSelection().removeAllRanges(), true);

/** Says on the page, and in any dialog over it, why the figures are not current. An empty text says that they are. */
export function showOutdated(text) {
    document.body.classList.toggle("outdated", text !== "");
    // A screen reader would announce each assignment.
    [...document.querySelectorAll(".outage")].filter((each) => each.textContent !== text).forEach((each) => each.textContent = text);
}

function showDialog(dialog) {
    dialog.prepend(h("p", { class: "outage", role: "alert" }, document.getElementById("outage").textContent));
    document.body.append(dialog);
    dialog.showModal();
}

/** Puts a row of buttons beside a heading, or below it if there is no room. */
export function heading(title, buttons) {
    return h("div", { class: "heading" }, title, buttons);
}

export function tile(label, value, isBad = false) {
    return h("div", { class: "tile" }, h("b", { class: isBad ? "bad" : undefined }, value), h("span", {}, label));
}

/**
 * Creates a table. A column has a `title`, a `show` function that renders its cell, optional `number` or `name` styling, and
 * an optional `sort` key. Rows that each belong to one shard get a column for it.
 */
export function table(given, rows, sorting) {
    const lacksShard = rows[0]?.shard !== undefined && given.every((column) => column.title !== "Shard");
    const columns = lacksShard ? given.toSpliced(1, 0, { title: "Shard", number: true, show: (row) => count(row.shard) }) : given;
    const heads = columns.map((column) => {
        const isSorted = sorting && column.sort && sorting.order.replace("-", "") === column.sort;
        const direction = !isSorted ? undefined : sorting.order.startsWith("-") ? "descending" : "ascending";
        const mark = !isSorted ? "" : direction === "descending" ? " ▾" : " ▴";
        const title = sorting && column.sort
            ? h("button", { type: "button", onclick: () => sorting.change(column.sort) }, column.title + mark)
            : column.title;
        return h("th", { scope: "col", class: column.number ? "number" : undefined, "aria-sort": direction }, title);
    });
    const lines = rows.map((row) => h("tr", {}, columns.map((column) =>
        h("td", { class: column.number ? "number" : column.name ? "name" : undefined, "data-label": column.title }, column.show(row)))));
    if (lines.length === 0) {
        lines.push(h("tr", {}, h("td", { colspan: columns.length, class: "faint" }, "none")));
    }
    return h("div", { class: "scroll" }, h("table", { class: columns.length >= DENSE_COLUMNS ? "dense" : undefined },
        h("thead", {}, h("tr", {}, heads)), h("tbody", {}, lines)));
}

/** Creates a link to a destination's page. */
export function link(destination) {
    return h("a", { href: `#/destination/${encodeURIComponent(destination)}` }, destination);
}

/** Creates a link to a durable subscription's page. Either part of its key may contain any character. */
export function subscriptionLink({ clientId, subscription }) {
    const key = encodeURIComponent(JSON.stringify([clientId, subscription]));
    return h("a", { href: `#/subscription/${key}` }, clientId ? `${clientId}/${subscription}` : subscription);
}

/** The pages of the subjects of findings, other than destinations. */
const subjectPages = { transactions: "transactions", disk: "disk", memory: "disk", cluster: "cluster", shards: "shards" };

/** Lists findings as sentences, in which the subject links to its page. */
export function findingList(findings) {
    return h("ul", { class: "findings" }, findings.map(({ subject, problem, remedy, sentence }) => {
        const text = sentence ?? `${subject} ${problem}; ${remedy}`;
        const node = subject.match(/^node( \d+)$/);
        const name = node && sentence ? `Node${node[1]}` : subject;
        const page = node ? "cluster" : subjectPages[subject];
        const at = text.indexOf(name);
        const shown = subject.includes("://") ? link(subject) : page ? h("a", { href: `#/${page}` }, name) : h("b", {}, name);
        return h("li", {}, at < 0 ? text : [text.slice(0, at), shown, text.slice(at + name.length)]);
    }));
}

/** Labels a form control, with an optional hint below it. */
export function field(label, control, hint) {
    return h("label", { class: "field" }, h("b", {}, label), control, hint ? h("small", { class: "faint" }, hint) : null);
}

/**
 * Shows a form in a dialog. If `submit` throws, the dialog stays open and shows the error, so that no input is lost.
 *
 * @param submit null shows the form read-only
 * @returns the result of `submit`; null if cancelled
 */
export function formDialog(text, verb, content, submit) {
    return new Promise((resolve) => {
        let result = null;
        const problem = h("p", { class: "bad", role: "alert" });
        const button = h("button", { class: "main" }, verb);
        const cancel = h("button", { type: "button", onclick: () => dialog.close() }, submit ? "Cancel" : "Close");
        const onsubmit = async (event) => {
            event.preventDefault();
            // A request cannot be withdrawn, so the dialog stays until its outcome is known.
            button.disabled = cancel.disabled = true;
            problem.textContent = "";
            try {
                result = await submit();
                // The user may have left the page meanwhile, which has closed the dialog.
                dialog.open ? dialog.close() : showStatus(result);
            } catch (error) {
                dialog.open ? problem.textContent = error.message : showError(error);
            }
            button.disabled = cancel.disabled = false;
        };
        const dialog = h("dialog", { class: "wide", "aria-label": verb, oncancel: (event) => cancel.disabled && event.preventDefault(), onclose: () => {
            dialog.remove();
            resolve(result);
        } }, h("form", { onsubmit }, h("p", {}, text), h("fieldset", { disabled: !submit }, content),
            h("footer", {}, problem, h("div", { class: "bar" }, submit && button, cancel))));
        showDialog(dialog);
    });
}

/**
 * Shows a confirmation dialog.
 *
 * @param input the label of an optional text field
 * @param choices the options of a drop-down list, as value to label; with these, the text field may be empty
 * @returns the text, [text, choice] if there are choices, or true if there is no field; null if cancelled
 */
export function confirmDialog(text, verb, input, choices) {
    return new Promise((resolve) => {
        const field = input ? h("input", { type: "text", "aria-label": input, placeholder: input, required: !choices }) : null;
        const choice = choices ? h("select", { "aria-label": verb },
            Object.entries(choices).map(([value, words]) => h("option", { value }, words))) : null;
        const dialog = h("dialog", { "aria-label": verb, onclose: () => {
            const isYes = dialog.returnValue === "yes";
            dialog.remove();
            resolve(!isYes ? null : choice ? [field.value.trim(), choice.value] : field?.value.trim() ?? true);
        } }, h("form", { method: "dialog" },
            h("p", {}, text),
            choice,
            field,
            h("div", { class: "bar" },
                h("button", { value: "yes", class: "main" }, verb),
                h("button", { value: "no", formnovalidate: true }, "Cancel"))));
        showDialog(dialog);
    });
}

const STATUS_MS = 10000;
let statusTimer = 0;

/** Shows a success message for a few seconds, or an error message until it is clicked. */
export function showStatus(text, isBad = false) {
    const state = document.getElementById("state");
    clearTimeout(statusTimer);
    statusTimer = text && !isBad ? setTimeout(() => showStatus(""), STATUS_MS) : 0;
    state.onclick = () => getSelection().isCollapsed && showStatus("");
    state.textContent = text;
    state.className = isBad ? "bad" : "";
}

/** Shows an error, unless it only means that the user has left the page. */
export function showError(error) {
    if (error.name !== "AbortError") {
        showStatus(error.message, true);
    }
}

/** Creates a button that runs an asynchronous action. If that returns a result or fails, the page shows it and reloads. */
export function action(label, work, style) {
    const button = h("button", { type: "button", class: style, onclick: async () => {
        // The attribute `disabled` belongs to the action, which sets it at the last page of a list, for example.
        if (button.hasAttribute("aria-disabled")) {
            return;
        }
        button.setAttribute("aria-disabled", true);
        showStatus("");
        try {
            const done = await work();
            if (done) {
                showStatus(done);
                dispatchEvent(new Event("refresh"));
            }
        } catch (error) {
            showError(error);
            // An action may fail after it has done a part of its work.
            dispatchEvent(new Event("refresh"));
        }
        button.removeAttribute("aria-disabled");
    } }, label);
    return button;
}
