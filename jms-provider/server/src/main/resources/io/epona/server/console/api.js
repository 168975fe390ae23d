// Requests to the HTTP API. Each has a deadline, and each failure becomes an Error with a sentence for the user.
import { parseJson } from "./exact.js";

const TIMEOUT_MS = 30000;
/** For changes, and for the reads that scan a whole queue or the journal. */
const LONG_TIMEOUT_MS = 600000;
const SCANS = /(^|\/)messages|\/count$/;

export const NO_RESPONSE = "The broker does not respond.";

const missingShards = new Set();
let reads = new AbortController();

/** Returns the shards that responses have left out since the last call. */
export function takeMissingShards() {
    const shards = [...missingShards].sort((a, b) => a - b);
    missingShards.clear();
    return shards;
}

/** Makes all pending reads throw an AbortError, so that nothing of a page appears after the user has left it. */
export function abortReads() {
    reads.abort();
    reads = new AbortController();
}

function queryOf(parameters) {
    const pairs = Object.entries(parameters).flatMap(([name, values]) => [values].flat().map((value) => [name, value]));
    const query = new URLSearchParams(pairs.filter(([, value]) => value !== ""));
    if (query.get("queue")?.startsWith("queue://")) {
        // This is part of the queue's name, and the API removes one such prefix.
        query.set("queue", `queue://${query.get("queue")}`);
    }
    return query;
}

/** Calls the HTTP API. An array repeats its parameter. An Error has a `status` only if the broker itself has responded. */
export async function callApi(path, parameters = {}, method = "GET", body = undefined) {
    const isRead = method === "GET";
    const timeout = AbortSignal.timeout(isRead && !SCANS.test(path) ? TIMEOUT_MS : LONG_TIMEOUT_MS);
    const signal = isRead ? AbortSignal.any([reads.signal, timeout]) : timeout;
    let response;
    let result;
    try {
        response = await fetch(`api/${path}?${queryOf(parameters)}`, { method, body, signal });
        result = parseJson(await response.text());
    } catch (cause) {
        if (cause.name === "AbortError" && !timeout.aborted) {
            throw cause;
        }
    }
    if (!result || !response.ok && typeof result.error !== "string") {
        throw new Error(failureOf(response, isRead));
    }
    response.headers.get("Epona-Missing-Shards")?.split(",").forEach((shard) => missingShards.add(shard));
    if (!response.ok) {
        throw Object.assign(new Error(result.error), { status: response.status });
    }
    return result;
}

/** Explains a response that is missing, incomplete, or not the API's, such as the error page of a proxy. */
function failureOf(response, isRead) {
    if (response?.status >= 400 && response.status < 500) {
        return `The request was rejected with status ${response.status}.`;
    }
    return NO_RESPONSE + (response?.status >= 500 ? ` A proxy reports status ${response.status}.` : "")
        + (isRead ? "" : " The outcome of the action is unknown.");
}

/** Like a read with `callApi`, but returns null if its subject does not exist. */
export function findApi(path, parameters) {
    return callApi(path, parameters).catch((error) => error.status === 404 ? null : Promise.reject(error));
}
