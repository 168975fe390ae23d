// The dialog that sends a test message.
import { callApi } from "./api.js";
import { action, field, formDialog, h } from "./page.js";

const MAX_BODY = 65536;

/** The button that sends one message to a destination. */
export function sendButton(destination) {
    const body = h("textarea", { rows: 5, spellcheck: "false" });
    const properties = h("textarea", { rows: 3, spellcheck: "false", placeholder: "region=eu\namount:long=42" });
    const text = (placeholder) => h("input", { type: "text", placeholder });
    const headers = { priority: text("4"), correlationId: text(), type: text(), timeToLiveMs: text("unlimited; or such as 1h"), delayMs: text("none; or such as 30s") };
    const labels = { priority: "Priority (0 to 9)", correlationId: "Correlation ID", type: "Type",
        timeToLiveMs: "Time to live", delayMs: "Delay" };
    const send = async () => {
        if (new Blob([body.value]).size > MAX_BODY) {
            throw new Error("The body is larger than 64 KiB. Use epona send for this message.");
        }
        const lines = properties.value.split("\n").map((line) => line.trim().replace(/\s*=\s*/, "="));
        const parameters = { destination, property: lines };
        Object.entries(headers).forEach(([name, input]) => parameters[name] = input.value.trim());
        return `${(await callApi("messages/send", parameters, "POST", body.value)).sent} sent`;
    };
    // The fields keep their values, so that the message can be sent again.
    return action("Send…", () => formDialog(`Send a persistent text message to ${destination}.`, "Send", [
        field("Body", body),
        field("Properties", properties, "One per line: name=value, or name:type=value with boolean, int, long, double and so on."),
        h("div", { class: "fields" }, Object.entries(headers).map(([name, input]) => field(labels[name], input))),
    ], send));
}
