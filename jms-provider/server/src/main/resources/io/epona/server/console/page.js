// Building blocks shared by all pages. Data from the broker is always inserted as text, never as HTML.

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

/** Calls the HTTP API. A failure throws an Error with the server's message and status. */
export async function callApi(path, parameters = {}, method = "GET") {
    const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== ""));
    const response = await fetch(`api/${path}?${query}`, { method });
    const answer = await response.json();
    if (!response.ok) {
        throw Object.assign(new Error(answer.error), { status: response.status });
    }
    return answer;
}

export function count(value) {
    return value === null || value === undefined ? "–" : value.toLocaleString("en");
}

export function bytes(value) {
    const units = ["B", "KiB", "MiB", "GiB", "TiB"];
    let unit = 0;
    let rest = value;
    while (rest >= 1024 && unit < units.length - 1) {
        rest /= 1024;
        unit++;
    }
    return `${unit === 0 ? rest : rest.toFixed(1)} ${units[unit]}`;
}

export function age(ms) {
    const seconds = Math.floor(ms / 1000);
    const steps = [[86400, "d"], [3600, "h"], [60, "min"]];
    for (const [length, unit] of steps) {
        if (seconds >= length) {
            return `${Math.floor(seconds / length)} ${unit}`;
        }
    }
    return ms === 0 ? "–" : `${seconds} s`;
}

export function time(ms) {
    return ms === 0 ? "–" : new Date(ms).toLocaleString();
}

/** Refocusable the children of an element, and preserves the keyboard focus. */
export function render(root, ...content) {
    const focusable = "a, button, input, summary";
    const at = [...root.querySelectorAll(focusable)].indexOf(document.activeElement);
    root.replaceChildren(...content.filter((part) => part !== null));
    if (at >= 0) {
        root.querySelectorAll(focusable)[at]?.focus({ preventScroll: true });
    }
}

export function tile(label, value, isBad = false) {
    return h("div", { class: "tile" }, h("b", { class: isBad ? "bad" : undefined }, value), h("span", {}, label));
}

/**
 * Creates a table. A column has a `title`, a `show` function that renders its cell, optional `number` or `name` styling, and
 * an optional `sort` key.
 */
export function table(columns, rows, sorting) {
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
    return h("div", { class: "scroll" }, h("table", {}, h("thead", {}, h("tr", {}, heads)), h("tbody", {}, lines)));
}

/** Creates a link to a destination's page. */
export function link(destination) {
    return h("a", { href: `#/destination/${encodeURIComponent(destination)}` }, destination);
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
            resolve(!isYes ? null : choice ? [field.value, choice.value] : field?.value ?? true);
        } }, h("form", { method: "dialog" },
            h("p", {}, text),
            choice,
            field,
            h("div", { class: "bar" },
                h("button", { value: "yes", class: "main" }, verb),
                h("button", { value: "no", formnovalidate: true }, "Cancel"))));
        document.body.append(dialog);
        dialog.showModal();
    });
}

/** Shows a success or error message in the status area. */
export function showStatus(text, isBad = false) {
    const state = document.getElementById("state");
    state.textContent = text;
    state.className = isBad ? "bad" : "";
}

/** Creates a button that runs an asynchronous action and shows its result. */
export function action(label, work, style) {
    const button = h("button", { type: "button", class: style, onclick: async () => {
        button.disabled = true;
        try {
            const done = await work();
            if (done) {
                showStatus(done);
                dispatchEvent(new Event("refresh"));
            }
        } catch (error) {
            showStatus(error.message, true);
        }
        button.disabled = false;
    } }, label);
    return button;
}
