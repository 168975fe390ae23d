// The routes of a queue or topic, which are among its settings.
import { callApi } from "./api.js";
import { action, confirmDialog, destinationOf, field, formDialog, h, heading, table } from "./page.js";

const PREFIX = "route.";

export const isRoute = (setting) => setting.key.startsWith(PREFIX);

/** Completes each of the comma-separated targets, inside its quotes if it has any. */
function targetsOf(text) {
    const targets = (text.match(/(?:"[^"]*"|[^,])+/g) ?? []).map((each) => each.trim());
    return targets.map((each) => each.startsWith("\"") ? `"${destinationOf(each.slice(1))}` : destinationOf(each)).join(", ");
}

function addButton(destination) {
    return action("Add route…", () => {
        const name = h("input", { type: "text", name: "route", required: true });
        const kind = h("select", { name: "action" }, h("option", {}, "copy"), h("option", {}, "divert"));
        const targets = h("input", { type: "text", name: "targets", required: true, placeholder: "audit, topic://events" });
        const selector = h("input", { type: "text", name: "selector" });
        const save = async () => {
            const where = selector.value.trim() && ` where ${selector.value.trim()}`;
            const set = `${PREFIX}${name.value.trim()}=${kind.value} ${targetsOf(targets.value)}${where}`;
            await callApi("destinations/settings", { destination, set }, "POST");
            return `route ${name.value.trim()} saved`;
        };
        return formDialog(`Route the messages that are sent to ${destination} from now on.`, "Save", [h("div", { class: "fields" },
            field("Name", name, "a route of the same name is replaced"),
            field("Action", kind, "a diverted message is not kept here"),
            field("Targets", targets, "comma-separated; quote one with spaces or commas"),
            field("Selector", selector, "empty: all messages"))], save);
    });
}

function deleteButton(destination, key) {
    const name = key.slice(PREFIX.length);
    return action("Delete route…", async () => {
        if (!await confirmDialog(`Delete the route ${name} of ${destination}?`, "Delete")) {
            return null;
        }
        await callApi("destinations/settings", { destination, unset: key }, "POST");
        return `route ${name} deleted`;
    });
}

/** Returns the section's content. A destination without routes gets only the heading with its button. */
export async function routes(destination, mayAdminister) {
    const rows = (await callApi("destinations/settings", { destination })).rows.filter(isRoute);
    const list = rows.length === 0 ? [] : [table([
        { title: "Route", name: true, show: (row) => row.key.slice(PREFIX.length) },
        { title: "Definition", name: true, show: (row) => row.value },
        { title: "", show: (row) => mayAdminister ? deleteButton(destination, row.key) : "" },
    ], rows)];
    const title = heading(h("h2", {}, "Routes"), mayAdminister ? addButton(destination) : null);
    return mayAdminister || rows.length > 0 ? [title, ...list] : [];
}
