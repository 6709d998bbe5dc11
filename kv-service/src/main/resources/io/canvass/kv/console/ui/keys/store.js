// The requests of the page. Keys travel in base64url, because browsers rewrite paths with dots and slashes.
import { ApiError, request, requestJson } from '../core/api.js';
import { fromJson, hex, toArray, toBase64Url } from '../core/bytes.js';
import { read } from '../core/remote.js';

/** A longer key fits into no URL, so only a transaction can name it. */
export const MAX_SHORT_KEY_BYTES = 1024;

const ROWS_PER_PAGE = 100;
const VERSIONS_PER_PAGE = 10;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, folder?: boolean, size?: number, lease?: string, revision?: number}} Row */
/** @typedef {import('./author.js').Authorship} Authorship */
/** @typedef {{revision: number, version?: number, size: number} & Authorship} Version a deletion has no number */
/** @typedef {{versions: Version[], more: boolean, compactRevision: number}} Versions newest first */

/**
 * @typedef {object} Entry
 * @property {number} revision 0 if the key does not exist
 * @property {Bytes} value
 * @property {string} clusterId
 * @property {boolean} confirmed false if it is the node's own copy, which may be old
 * @property {number} [createRevision]
 * @property {number} [version]
 * @property {string} [lease]
 * @property {string} [author]
 * @property {string} [time]
 */

/**
 * @typedef {{key?: string, key64?: string, value?: string, value64?: string, size?: number, revision: number,
 *     createRevision?: number, version?: number, lease?: string} & Authorship} Item
 * @typedef {{items: Item[], folders?: string[], folders64?: string[], more: boolean}} Items
 */

/**
 * @param {{prefix: Bytes, separator?: string, after?: Bytes}} range
 * @param {AbortSignal} signal
 * @returns {Promise<{rows: Row[], more: boolean}>} in byte order
 */
export async function list({ prefix, separator, after }, signal) {
    if (isLong(after ?? prefix)) {
        return listLong(prefix, separator, after, signal);
    }
    /** @type {Items} */
    const page = await read('v1/kv', {
        prefix64: prefix ? toBase64Url(prefix) : undefined,
        after64: after && toBase64Url(after),
        separator,
        'keys-only': true,
        sizes: true,
        limit: ROWS_PER_PAGE,
    }, signal);
    const rows = [
        ...page.items.map((item) => ({ ...item, key: fromJson(item.key, item.key64) })),
        ...(page.folders ?? []).map((folder) => ({ key: fromJson(folder, undefined), folder: true })),
        ...(page.folders64 ?? []).map((folder) => ({ key: fromJson(undefined, folder), folder: true })),
    ];
    return { rows: rows.sort((a, b) => a.key < b.key ? -1 : 1), more: page.more };
}

/** @param {Bytes} key */
export function isLong(key) {
    return key.length > MAX_SHORT_KEY_BYTES;
}

/**
 * A transaction knows neither folders nor sizes.
 *
 * @param {Bytes} prefix
 * @param {string | undefined} separator
 * @param {Bytes | undefined} after
 * @param {AbortSignal} signal
 * @returns {Promise<{rows: Row[], more: boolean}>}
 */
async function listLong(prefix, separator, after, signal) {
    const folderOf = (/** @type {Bytes} */ key) => separator ? key.slice(0, key.indexOf(separator, prefix.length) + 1) : '';
    const start = after === undefined ? prefix : endOf(folderOf(after)) || `${after}\0`;
    const range = { start64: toBase64Url(start), end64: toBase64Url(endOf(prefix)) || undefined, keysOnly: true, limit: ROWS_PER_PAGE };
    const { items, more } = await readLong(range, signal);
    const rows = items.map((item) => {
        const key = fromJson(item.key, item.key64);
        return folderOf(key) ? { key: folderOf(key), folder: true } : { ...item, key };
    });
    return { rows: rows.filter(({ key }, at) => key !== rows[at - 1]?.key), more };
}

/**
 * The first key after all those with this prefix, or nothing.
 *
 * @param {Bytes} prefix
 */
function endOf(prefix) {
    const kept = prefix.replace(/\xff+$/, '');
    return kept && kept.slice(0, -1) + String.fromCharCode(kept.charCodeAt(kept.length - 1) + 1);
}

/**
 * @param {object} range
 * @param {AbortSignal} signal
 * @returns {Promise<Items & {clusterId: string, confirmed: boolean}>}
 */
async function readLong(range, signal) {
    const { headers, bytes } = await request('v1/txn', { method: 'POST', json: { then: [{ range }] }, signal });
    return { ...JSON.parse(new TextDecoder().decode(bytes)).results[0].range, clusterId: headers.get('Kv-Cluster-Id') ?? '', confirmed: true };
}

/**
 * Reads a range of one key, because browsers log the 404 of a missing key as an error.
 *
 * @param {Bytes} key
 * @param {Entry | undefined} known is returned if it is current, which saves reading the value
 * @param {AbortSignal} signal
 * @returns {Promise<Entry>}
 */
export async function get(key, known, signal) {
    const range = { start64: toBase64Url(key), end64: toBase64Url(`${key}\0`) };
    const keysOnly = known !== undefined;
    /** @type {Items & {clusterId: string, confirmed: boolean}} */
    const { items: [item], clusterId, confirmed } = await (isLong(key)
        ? readLong({ ...range, keysOnly }, signal)
        : read('v1/kv', { ...range, 'keys-only': keysOnly }, signal));
    const entry = { ...item, revision: item?.revision ?? 0, value: fromJson(item?.value, item?.value64), clusterId, confirmed };
    if (known === undefined) {
        return entry;
    }
    const current = known.revision === entry.revision && known.clusterId === clusterId;
    return current && (known.confirmed || !confirmed) ? known : get(key, undefined, signal);
}

/**
 * Reads from the history, because the oldest retained version can be older than the oldest revision that is readable.
 *
 * @param {Bytes} key
 * @param {number} revision of a change of this key
 * @param {AbortSignal} signal
 * @returns {Promise<Entry>} without a version number if the change was a deletion
 */
export async function getVersion(key, revision, signal) {
    /** @type {Items & {clusterId: string, confirmed: boolean}} */
    const { items: [item], clusterId, confirmed } = await read(pathOf(key), { history: true, before: revision + 1, limit: 1 }, signal);
    if (item?.revision !== revision) {
        throw new RangeError(`The key has no version of revision ${revision}. It may have been compacted.`);
    }
    return { ...item, value: fromJson(item.value, item.value64), clusterId, confirmed };
}

/**
 * Only the history has the author and time of the current version.
 *
 * @param {Bytes} key
 * @param {number} revision 0 for the deletion of a key that does not exist
 * @param {AbortSignal} signal
 * @returns {Promise<Authorship>}
 */
export async function authorship(key, revision, signal) {
    const query = { history: true, limit: 1 };
    /** @type {{items: Item[]}} */
    const { items: [item] } = isLong(key) ? { items: [] } : await read(pathOf(key), query, signal);
    return item && (item.version ? item.revision : 0) === revision ? { author: item.author, time: item.time } : {};
}

/**
 * @param {{revision: number, clusterId: string}} a
 * @param {{revision: number, clusterId: string}} b
 */
export function isSameVersion(a, b) {
    return a.revision === b.revision && (a.revision === 0 || a.clusterId === b.clusterId);
}

/**
 * A restore gives the cluster a new ID. Its revisions then cannot be compared with the earlier ones.
 *
 * @param {{clusterId: string}} a
 * @param {{clusterId: string}} b
 */
export function isOtherCluster(a, b) {
    return a.clusterId !== '' && b.clusterId !== '' && a.clusterId !== b.clusterId;
}

/**
 * @param {Bytes} key
 * @param {string | undefined} before a revision
 * @param {AbortSignal} signal
 * @returns {Promise<Versions>}
 */
export async function history(key, before, signal) {
    const page = await historyPage(key, before, signal);
    const [only, second] = page.versions;
    if (!only || second || !page.more) {
        return page;
    }
    // One large value fills a response, but a comparison needs two.
    const older = await historyPage(key, String(only.revision), signal);
    return { ...page, versions: [only, ...older.versions], more: older.more };
}

/**
 * @param {Bytes} key
 * @param {string | undefined} before
 * @param {AbortSignal} signal
 * @returns {Promise<Versions>}
 */
async function historyPage(key, before, signal) {
    try {
        const query = { history: true, before, limit: VERSIONS_PER_PAGE };
        /** @type {Items & {compactRevision: number}} */
        const { items, more, compactRevision } = await read(pathOf(key), query, signal);
        const versions = items
            .map(({ value, value64, ...item }) => ({ ...item, size: fromJson(value, value64).length }));
        return { versions, more, compactRevision };
    } catch (error) {
        if (error instanceof ApiError && error.status === 404) {
            return { versions: [], more: false, compactRevision: 0 };
        }
        throw error;
    }
}

/**
 * @typedef {object} Condition
 * @property {number} revision the one that the key must have, or 0 if it must not exist
 * @property {string} clusterId the cluster that the revision belongs to, if any
 * @property {string} attempt an idempotency key
 */

/**
 * @param {Bytes} key
 * @param {Bytes} value
 * @param {Condition & {lease?: string}} condition
 * @returns {Promise<{revision: number}>}
 */
export function put(key, value, condition) {
    const headers = { ...headersOf(condition), 'Content-Type': 'application/octet-stream' };
    return requestJson(pathOf(key), { method: 'PUT', query: { lease: condition.lease }, headers, body: toArray(value) });
}

/**
 * @param {Bytes} key
 * @param {Condition} condition
 */
export function remove(key, condition) {
    return requestJson(pathOf(key), { method: 'DELETE', headers: headersOf(condition) });
}

/** A new idempotency key. `crypto.randomUUID` would need HTTPS. */
export function newAttempt() {
    return Array.from(crypto.getRandomValues(new Uint8Array(16)), hex).join('');
}

/** @param {unknown} error whether it says that the key is no longer at the revision of the condition */
export function isConflict(error) {
    return error instanceof ApiError && error.status === 412;
}

/** @param {unknown} error whether it is a conflict because the cluster was restored or replaced */
export function isClusterChanged(error) {
    return error instanceof ApiError && error.type === 'cluster-changed';
}

/** @param {unknown} error */
export function isOutcomeUnknown(error) {
    return error instanceof ApiError && error.outcome === 'unknown';
}

/** @param {Bytes} key */
function pathOf(key) {
    return `v1/kv64/${toBase64Url(key)}`;
}

/**
 * @param {Condition} condition
 * @returns {Record<string, string>}
 */
function headersOf({ revision, clusterId, attempt }) {
    return {
        'Idempotency-Key': attempt,
        ...(revision === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${revision}"` }),
        ...(clusterId ? { 'Kv-Cluster-Id': clusterId } : {}),
    };
}
