// The header's broker name and signed-in user, and the choice of the time zone in which all times are shown.
import { me } from "./access.js";
import { callApi } from "./api.js";
import { action, h, render, timeZone } from "./page.js";

/** Returns the browser's name for a Java time zone, or null if it does not know the zone. */
function known(zone) {
    try {
        return new Intl.DateTimeFormat("en", { timeZone: zone.replace(/^(GMT|UTC)(?=[+-]\d\d:)/, "") }).resolvedOptions().timeZone;
    } catch {
        return null;
    }
}

function offerZones(brokerZone) {
    const owners = new Map();
    for (const [zone, owner] of [[new Intl.DateTimeFormat().resolvedOptions().timeZone, "browser"], [brokerZone, "broker"], ["UTC"], [timeZone]]) {
        if (zone) {
            owners.set(zone, [...owners.get(zone) ?? [], owner].filter(Boolean));
        }
    }
    const select = document.getElementById("zone");
    select.replaceChildren(...[...owners].map(([zone, names]) =>
        h("option", { value: zone, selected: zone === timeZone }, names.length > 0 ? `${zone} (${names.join(", ")})` : zone)));
    select.onchange = () => {
        localStorage.setItem("timeZone", select.value);
        location.reload();
    };
}

/** The response makes the browser prompt for credentials, which it then sends with every request. */
const signIn = action("Sign in", async () => {
    await callApi("me", { signIn: true });
    location.reload();
});

function showUser() {
    const root = document.getElementById("user");
    root.hidden = !me;
    if (me?.user) {
        const roles = me.roles.length > 0 ? ` (${me.roles.join(", ")})` : "";
        render(root, "Signed in as ", h("span", { title: me.user + roles }, h("b", {}, me.user), roles));
    } else if (me) {
        render(root, ...me.authentication ? ["Anonymous ", signIn] : ["No authentication"]);
    }
}

let isShown = false;

/** Fills the header. It is called on every refresh, since the broker may have been starting. */
export async function showIdentity() {
    showUser();
    if (isShown) {
        return;
    }
    const broker = await callApi("broker").catch(() => null);
    if (broker || document.getElementById("zone").length === 0) {
        offerZones(broker && known(broker.timeZone));
    }
    if (broker) {
        isShown = true;
        document.getElementById("name").textContent = broker.name;
        document.getElementById("name").title = broker.name;
        document.title = `${broker.name} · Epona`;
    }
}
