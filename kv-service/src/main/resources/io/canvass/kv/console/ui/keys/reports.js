// What running applications report about a folder. The states and commits are those of kvctl instances; a test compares
// the two.
import { fromJson, fromText, toBase64Url } from '../core/bytes.js';
import { read } from '../core/remote.js';
import { reservedPrefix, unescaped } from '../core/reserved.js';
import { jsonOf, textOf, wholeOf } from './folder-keys.js';
import { readPushes } from './push-records.js';

const PER_READ = 1000;
const MAX_FILES = 10_000;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{key: Bytes, revision: number, managed: boolean}} File */
/** @typedef {'refused' | 'behind' | 'stale' | 'unknown' | 'needs a restart' | 'starting' | 'current'} InstanceState */

/**
 * @typedef {object} Report
 * @property {Bytes} key of the report
 * @property {Bytes} folder
 * @property {Bytes} name
 * @property {Bytes} principal the node has checked it, unlike the rest. Empty without authentication
 * @property {string} profiles
 * @property {number} revision
 * @property {number} refused
 * @property {string} problem
 * @property {Bytes[]} reads keys, and prefixes that end with a slash
 * @property {[Bytes, number][]} found how many keys the instance has of each of these places
 * @property {string[]} restart some of the properties that take effect only after a restart
 * @property {number} restartCount
 * @property {boolean} counted without the count, a report does not show that all values are in use
 * @property {boolean} starting
 */

/** @typedef {Report & {state: InstanceState, commit: string}} Instance */

/**
 * @param {Bytes} folder
 * @param {AbortSignal} signal
 * @returns {Promise<{instances: Instance[], more: boolean}>}
 */
export async function readInstances(folder, signal) {
    const query = { prefix64: toBase64Url(reservedPrefix(folder, 'instances')), limit: PER_READ };
    /** @type {import('./store.js').Items} */
    const { items, more } = await read('v1/kv', query, signal);
    const reports = items.filter(({ lease }) => lease)
        .map((item) => parse(fromJson(item.key, item.key64), item.value, folder));
    // In this order, a push between the two reads makes an instance behind, and does not give it the new commit.
    const pushes = reports.length > 0 ? await readPushes(folder, signal) : [];
    const files = reports.length > 0 ? await readFiles(folder, signal) : undefined;
    const instances = reports.map((report) => {
        const state = stateOf(report, files);
        return { ...report, state, commit: files ? commitOf(report, state, files, pushes) : '' };
    });
    return { instances, more };
}

/**
 * @param {Report} report
 * @param {Bytes} key
 */
export function reads(report, key) {
    return report.reads.some((place) => covers(place, key));
}

/**
 * @param {Bytes} place
 * @param {Bytes} key
 */
function covers(place, key) {
    return place.endsWith('/') ? key.startsWith(place) : key === place;
}

/**
 * @param {Report} report
 * @param {Bytes} prefix
 */
export function readsUnder(report, prefix) {
    return reads(report, prefix) || report.reads.some((place) => place.startsWith(prefix));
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
    const changed = files?.some(({ key, revision, managed }) => managed && revision > report.revision && reads(report, key));
    // A deleted key has no revision, but the instance has then found more keys than there are.
    const deleted = files && report.found.some(([place, size]) => size > files.filter(({ key }) => covers(place, key)).length);
    if (!report.revision || changed || deleted) {
        return 'behind';
    }
    if (!files || !report.counted) {
        return 'unknown';
    }
    return report.problem ? 'stale' : report.restartCount > 0 ? 'needs a restart' : 'current';
}

/**
 * @param {Report} report
 * @param {InstanceState} state
 * @param {File[]} files
 * @param {import('./push-records.js').Push[]} pushes newest first
 * @returns {string} empty if the last push that the instance has reached had no commit
 */
function commitOf(report, state, files, pushes) {
    // An instance hears only of the files that it reads, so a current one also has the later pushes.
    const reached = ['current', 'needs a restart', 'stale'].includes(state) ? Infinity : report.revision;
    const push = pushes.find(({ revision }) => revision <= reached);
    if (!push?.commit) {
        return '';
    }
    const edited = files
        .some(({ key, revision, managed }) => managed && revision > push.revision && revision <= reached && reads(report, key));
    return push.commit.label + (edited ? ' (edited since)' : '');
}

/**
 * @param {Bytes} folder
 * @param {AbortSignal} signal
 * @returns {Promise<File[] | undefined>} the keys, or nothing if the folder has too many
 */
async function readFiles(folder, signal) {
    /** @type {File[]} */
    const files = [];
    const query = { prefix64: toBase64Url(folder), 'keys-only': true, sizes: true, limit: PER_READ };
    for (let cursor, seen = 0; seen < MAX_FILES;) {
        /** @type {import('./store.js').Items & {next?: string}} */
        const { items, next } = await read('v1/kv', { ...query, cursor }, signal);
        files.push(...items.map((item) => ({ ...item, key: fromJson(item.key, item.key64) }))
            .map(({ key, revision, lease, size }) => ({
                key,
                revision,
                managed: !lease && Boolean(size || !key.endsWith('/'))
                    && !/(^|\/)shedlock\//.test(key) && !/(^|\/)\./.test(key.slice(folder.length)),
            })));
        if (next === undefined) {
            return files;
        }
        cursor = next;
        seen += items.length;
    }
    return undefined;
}

/**
 * @param {Bytes} key
 * @param {string | undefined} value
 * @param {Bytes} folder
 * @returns {Report}
 */
function parse(key, value, folder) {
    const json = jsonOf(value, 1) ?? {
        problem: !value && key.endsWith('/refused') ? 'This principal has too many reports, so some instances are missing'
            : 'The console cannot read this report',
    };
    const texts = (/** @type {unknown} */ list) =>
        Array.isArray(list) ? list.filter((one) => typeof one === 'string') : [];
    const path = key.slice(reservedPrefix(folder, 'instances').length);
    const slash = path.indexOf('/');
    const principal = path.slice(0, Math.max(0, slash));
    return {
        key,
        folder,
        name: path.slice(slash + 1),
        principal: principal === '-' ? '' : unescaped(principal),
        profiles: texts(json.profiles).join(),
        revision: wholeOf(json.revision),
        refused: wholeOf(json.refusedRevision),
        problem: textOf(json.problem),
        reads: json.format ? texts(json.starting ? json.willRead : json.reads).map(fromText) : [folder],
        found: Object.entries(json.found ?? {}).map(([place, size]) => [fromText(place), wholeOf(size)]),
        restart: texts(json.restart),
        restartCount: wholeOf(json.restartCount),
        counted: 'restartCount' in json,
        starting: json.starting === true,
    };
}
