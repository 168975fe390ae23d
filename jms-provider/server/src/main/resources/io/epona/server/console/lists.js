// What the lists share: paging, reloading, and the choices that the browser's Back button restores.
import { action, count, h, render, time } from "./page.js";

/** Keeps a value in the browser's history entry of the current page. */
export function remember(key, value) {
    history.replaceState({ ...history.state, [key]: value }, "");
}

export function recall(key, otherwise) {
    return history.state?.[key] ?? otherwise;
}

/** Makes a text field keep its value in the history entry. */
export function remembered(input) {
    input.value = recall(input.ariaLabel, "");
    input.addEventListener("input", () => remember(input.ariaLabel, input.value));
    return input;
}

/**
 * Pages through a list. A page that has become empty gives way to an earlier one.
 *
 * @param read gets `{ offset, limit }`, and returns the `rows` with their `total`, or with whether there are `more`
 * @param show gets the rows of the latest read
 * @param nothing the text for an empty list
 */
export function pager(limit, read, show, nothing = "none") {
    const range = h("span", { class: "faint" });
    let offset = recall("offset", 0);
    let latest = 0;
    const load = async (isRetry = false) => {
        const turn = ++latest;
        const { rows, total, more } = await read({ offset, limit });
        if (turn !== latest) {
            return;
        }
        if (rows.length === 0 && offset > 0) {
            offset = isRetry ? 0 : offset - limit;
            await load(true);
            return;
        }
        show(rows);
        const end = offset + rows.length;
        render(range, end === 0 ? nothing : `${count(offset + 1)} to ${count(end)}${total === undefined ? "" : ` of ${count(total)}`}`);
        previous.disabled = offset === 0;
        next.disabled = !(more ?? end < total);
    };
    const moveTo = (position) => remember("offset", offset = Math.max(0, position));
    const step = (by) => () => {
        moveTo(offset + by);
        return load();
    };
    const previous = action("Previous", step(-limit));
    const next = action("Next", step(limit));
    previous.disabled = next.disabled = true;
    return { controls: [previous, next, range], load: () => load(), rewind: () => moveTo(0) };
}

/** The field that filters a paged list while the user types. */
export function filterField(placeholder, pages) {
    const input = remembered(h("input", { type: "search", "aria-label": "Search", placeholder, id: "search" }));
    input.addEventListener("input", () => {
        pages.rewind();
        dispatchEvent(new Event("refresh"));
    });
    return input;
}

/** A list of messages rests for this many times as long as it took to load. */
const REST_FACTOR = 10;
const NOTABLE_MS = 500;

/**
 * Keeps a list current whose load may have to scan a long queue. The page's refresh does not wait for it. The `note`
 * says why it has failed, or how old a slow list is.
 *
 * @param clear empties the list when a load fails
 * @param isDated whether the note gives the time even of a fast list
 */
export function reloading(load, clear, isDated = false) {
    const note = h("p", { class: "note", role: "status" });
    let dueMs = 0;
    let latest = 0;
    const refresh = async (isChanged) => {
        if (!isChanged && performance.now() < dueMs) {
            return;
        }
        const turn = ++latest;
        const startMs = performance.now();
        const slow = setTimeout(() => turn === latest && render(note, "Loading the messages…"), NOTABLE_MS * REST_FACTOR);
        dueMs = Infinity;
        const error = await load().then(() => null, (cause) => cause);
        clearTimeout(slow);
        if (turn !== latest) {
            return;
        }
        const tookMs = performance.now() - startMs;
        // Without a status, the broker is unreachable. The page says so, and keeps what it has.
        dueMs = error && !error.status ? 0 : performance.now() + REST_FACTOR * tookMs;
        if (error?.status) {
            clear();
        }
        render(note, error ? h("span", { class: "bad" }, `The messages cannot be listed: ${error.message}`)
            : isDated || tookMs > NOTABLE_MS ? `Listed at ${time(Date.now())}.` : null);
    };
    return { note, refresh };
}
