// What running applications report beside a folder. The states are those of kvctl instances; a test compares the two.
import { fromJson, fromText, toBase64Url } from '../core/bytes.js';
import { read } from '../core/remote.js';

const PER_READ = 1000;
const MAX_FILES = 10_000;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, revision: number}} File */
/** @typedef {'refused' | 'behind' | 'stale' | 'unknown' | 'needs a restart' | 'starting' | 'current'} InstanceState */

/**
 * @typedef {object} Report
 * @property {Bytes} name
 * @property {string} profiles
 * @property {number} revision
 * @property {number} refused
 * @property {string} problem
 * @property {Bytes[]} reads keys, and prefixes that end with a slash
 * @property {string[]} restart some of the properties that take effect only after a restart
 * @property {number} restartCount
 * @property {boolean} starting
 */

/** @typedef {Report & {state: InstanceState}} Instance */

/** @param {Bytes} folder */
export function reportsPrefix(folder) {
    return `${folder.slice(0, -1)}.canvass/instances/`;
}

/**
 * @param {Bytes} folder
 * @param {{withFiles: boolean, signal: AbortSignal}} options without the files, it is not known who is behind
 * @returns {Promise<{instances: Instance[], more: boolean}>}
 */
export async function readInstances(folder, { withFiles, signal }) {
    const prefix = reportsPrefix(folder);
    /** @type {import('./store.js').Items} */
    const { items, more } = await read('v1/kv', { prefix64: toBase64Url(prefix), limit: PER_READ }, signal);
    const reports = items.filter(({ lease }) => lease)
        .map((item) => parse(fromJson(item.key, item.key64).slice(prefix.length), item.value, folder));
    const files = withFiles && reports.length > 0 ? await readFiles(folder, signal) : undefined;
    return { instances: reports.map((report) => ({ ...report, state: stateOf(report, files) })), more };
}

/**
 * @param {Report} report
 * @param {Bytes} key
 */
export function reads(report, key) {
    return report.reads.some((place) => place.endsWith('/') ? key.startsWith(place) : key === place);
}

/**
 * @param {Report} report
 * @param {File[] | undefined} files
 * @returns {InstanceState}
 */
function stateOf(report, files) {
    if (report.refused > 0 || report.starting) {
        return report.starting ? 'starting' : 'refused';
    }
    // An instance hears only of the revisions of its own files.
    if (!report.revision || files?.some(({ key, revision }) => revision > report.revision && reads(report, key))) {
        return 'behind';
    }
    return report.problem ? 'stale' : !files ? 'unknown' : report.restartCount > 0 ? 'needs a restart' : 'current';
}

/**
 * @param {Bytes} folder
 * @param {AbortSignal} signal
 * @returns {Promise<File[] | undefined>} the keys that push manages, or nothing if the folder has too many
 */
async function readFiles(folder, signal) {
    /** @type {File[]} */
    const files = [];
    const query = { prefix64: toBase64Url(folder), 'keys-only': true, sizes: true, limit: PER_READ };
    for (let cursor, seen = 0; seen < MAX_FILES;) {
        /** @type {import('./store.js').Items & {next?: string}} */
        const { items, next } = await read('v1/kv', { ...query, cursor }, signal);
        files.push(...items.map((item) => ({ ...item, key: fromJson(item.key, item.key64) }))
            .filter(({ key, lease, size }) => !lease && (size || !key.endsWith('/'))
                && !/(^|\/)shedlock\//.test(key) && !/(^|\/)\./.test(key.slice(folder.length))));
        if (next === undefined) {
            return files;
        }
        cursor = next;
        seen += items.length;
    }
    return undefined;
}

/**
 * Any application may have written the report, so no field's type is certain.
 *
 * @param {Bytes} name
 * @param {string | undefined} value
 * @param {Bytes} folder
 * @returns {Report}
 */
function parse(name, value, folder) {
    const json = jsonOf(value) ?? { problem: 'The console cannot read this report' };
    const texts = (/** @type {unknown} */ list) => Array.isArray(list) ? list.filter(isText) : [];
    const whole = (/** @type {unknown} */ number) => Number.isInteger(number) ? Number(number) : 0;
    return {
        name,
        profiles: texts(json.profiles).join(),
        revision: whole(json.revision),
        refused: whole(json.refusedRevision),
        problem: isText(json.problem) ? json.problem : '',
        reads: json.format ? texts(json.starting ? json.willRead : json.reads).map(fromText) : [folder],
        restart: texts(json.restart),
        restartCount: whole(json.restartCount),
        starting: json.starting === true,
    };
}

/** @param {unknown} value */
function isText(value) {
    return typeof value === 'string';
}

/**
 * @param {string | undefined} value
 * @returns {Record<string, unknown> | undefined} nothing for an unknown format
 */
function jsonOf(value) {
    try {
        const json = JSON.parse(value ?? '');
        return json.format === 1 ? json : undefined;
    } catch {
        return undefined;
    }
}
