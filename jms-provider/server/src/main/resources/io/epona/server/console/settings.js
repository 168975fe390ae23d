// The form for the settings of a queue or topic.
import { permissionsOn } from "./access.js";
import { callApi } from "./api.js";
import { action, field, formDialog, h } from "./page.js";
import { isRoute } from "./routes.js";

/** The settings for which an empty value differs from an inherited one. */
const EMPTY_MEANS = {
    deadLetterQueue: "drop dead letters instead",
    expiryQueue: "drop expired messages instead",
    indexedProperties: "index none",
    duplicateIdKey: "detect no duplicates",
};

/** Returns the controls of a setting, and a function that reads its own value: null if it is inherited. */
function editor(setting) {
    const own = setting.overridden ? setting.value : null;
    const inherited = `inherited: ${setting.inherited || "none"}`;
    const input = setting.choices.length > 0
        ? h("select", { name: setting.key }, h("option", { value: "" }, inherited),
            setting.choices.map((choice) => h("option", { selected: choice === own }, choice)))
        : h("input", { type: "text", name: setting.key, placeholder: inherited, value: own });
    const empty = EMPTY_MEANS[setting.key] && (setting.inherited !== "" || own === "")
        ? h("input", { type: "checkbox", checked: own === "", onchange: () => input.disabled = empty.checked }) : null;
    input.disabled = empty?.checked ?? false;
    const initial = input.value;
    // The settings that name a queue have no prefix.
    const typed = () => setting.key.endsWith("Queue") ? input.value.trim().replace(/^queue:\/\//, "") : input.value.trim();
    return {
        root: h("div", {}, field(setting.key, input, setting.description.replace(/; empty: .*/, "")),
            empty && h("label", { class: "check" }, empty, ` ${EMPTY_MEANS[setting.key]}`)),
        key: setting.key,
        own,
        read: () => empty?.checked ? "" : input.value === initial && !empty ? own : typed() || null,
    };
}

/** The button that opens the form. Saving sends only what was edited, so it does not undo other users' changes. */
export function settingsButton(destination) {
    return action("Settings…", async () => {
        const editors = (await callApi("destinations/settings", { destination })).rows.filter((row) => !isRoute(row)).map(editor);
        const save = async () => {
            const edited = editors.filter((each) => each.read() !== each.own);
            if (edited.length === 0) {
                return "nothing changed";
            }
            await callApi("destinations/settings", { destination,
                set: edited.filter((each) => each.read() !== null).map((each) => `${each.key}=${each.read()}`),
                unset: edited.filter((each) => each.read() === null).map((each) => each.key) }, "POST");
            return `${edited.map((each) => each.key).join(", ")} saved`;
        };
        const fields = [h("div", { class: "fields" }, editors.map((each) => each.root))];
        if (!(await permissionsOn(destination)).administer) {
            return formDialog(`Settings of ${destination}. Changing them needs the permission administer.`, "Settings", fields, null);
        }
        return formDialog(`Settings of ${destination}. An empty field inherits the broker's configuration. Sizes and durations accept units, such as 10MB or 5s.`, "Save",
            fields, save);
    });
}
