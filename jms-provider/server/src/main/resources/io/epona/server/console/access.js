// The signed-in user and their permissions, which decide what the pages offer. The broker still checks every request.
import { callApi } from "./api.js";

/** A request line is limited to 16,384 bytes, and a request to 100 destinations. */
const BATCH_LENGTH = 8000;
const BATCH_COUNT = 100;

/** The last response of `/api/me`; null before the first. */
export let me = null;

/** Hides an element unless an ancestor has been granted the permission. The style sheet has a rule for each. */
export function needs(permission, element) {
    element.dataset.needs = permission;
    return element;
}

/** Shows the elements below `root` that need one of the permissions that are true. */
export function grant(root, permissions) {
    root.dataset.may = Object.keys(permissions).filter((name) => permissions[name] === true).join(" ");
}

/** Loads the user's permissions on the broker, which a reload may have changed, and applies them to the document. */
export async function loadAccess() {
    me = await callApi("me");
    const { monitor, administerBroker, anyDestination: any } = me;
    grant(document.body, { monitor, administerBroker, list: mayList(), createDestination: any.create,
        createSchedule: any.administer && any.send });
}

/** Whether the broker lists destinations, subscriptions, schedules or search results to the user. */
export function mayList() {
    return me === null || me.monitor || me.anyDestination.administer;
}

const requirements = {
    monitor: "the role monitor",
    administerBroker: "the permission administer on broker",
    list: "the role monitor, or the permission administer on a destination",
};

/** Names what the user lacks for a permission on the broker. Returns null if they have it, or if that is not known yet. */
export function lackOf(permission) {
    return !permission || me === null || (permission === "list" ? mayList() : me[permission]) ? null : requirements[permission];
}

/** Throws unless the broker serves requests. It is the refresh of a page that has nothing else to ask. */
export async function checkBroker() {
    // Any user may ask for a subscription by its name, and none has this one.
    await callApi("subscriptions", { subscription: "\t" });
}

/** Returns a map from each destination to the user's permissions on it. */
export async function permissionsByDestination(destinations) {
    const left = [...new Set(destinations)];
    const found = new Map();
    while (left.length > 0) {
        let length = 0;
        const end = left.findIndex((each, at) => at === BATCH_COUNT || (length += new URLSearchParams({ destination: each }).toString().length) > BATCH_LENGTH);
        const batch = left.splice(0, end < 0 ? left.length : Math.max(1, end));
        (await callApi("me", { destination: batch })).destinations.forEach((each) => found.set(each.destination, each));
    }
    return found;
}

export async function permissionsOn(destination) {
    return (await permissionsByDestination([destination])).get(destination);
}
