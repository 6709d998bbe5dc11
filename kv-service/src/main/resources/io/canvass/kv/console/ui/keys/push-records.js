// The records of a folder's pushes. They are read as kvctl pushes reads them; a test compares the two.
import { fromJson, toBase64Url, toText } from '../core/bytes.js';
import { read } from '../core/remote.js';
import { reservedPrefix } from '../core/reserved.js';
import { jsonOf, textOf, wholeOf } from './folder-keys.js';

const PER_READ = 100;
const MAX_READS = 10;
const COMMIT_CHARS = 12;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{label: string, author: string, subject: string}} Commit the label is the short ID and "(modified)" */

/**
 * @typedef {object} Push
 * @property {Bytes} key of the record
 * @property {number} written the revision of that key
 * @property {number} revision of the push
 * @property {number} undoes the revision of another push, or 0
 * @property {boolean} kept whether the push has kept the files that it found
 * @property {boolean} partial whether it was converted from an older format, so that its key has another author
 * @property {Commit | undefined} commit
 */

/**
 * @param {Bytes} folder
 * @param {AbortSignal} signal
 * @returns {Promise<Push[]>} newest first, without the values of another format
 */
export async function readPushes(folder, signal) {
    /** @type {Push[]} */
    const pushes = [];
    const query = { prefix64: toBase64Url(reservedPrefix(folder, 'pushes')), limit: PER_READ };
    for (let cursor, reads = 0; reads < MAX_READS; reads++) {
        /** @type {import('./store.js').Items & {next?: string}} */
        const { items, next } = await read('v1/kv', { ...query, cursor }, signal);
        pushes.push(...items.flatMap((item) => parse(item) ?? []));
        if (next === undefined) {
            return pushes.sort((a, b) => a.revision - b.revision).reverse();
        }
        cursor = next;
    }
    throw new RangeError('The folder has too many records. kvctl pushes lists them.');
}

/**
 * The command that kvctl push has printed.
 *
 * @param {Bytes} folder
 * @param {Push} push
 * @returns {string | undefined} nothing if no command can name the folder or its earlier state
 */
export function undoCommand(folder, { revision, kept }) {
    const prefix = toText(folder);
    if (prefix === undefined || (!kept && revision <= 1)) {
        return undefined;
    }
    const word = /^[\w./][\w./-]*$/.test(prefix) ? prefix : `-- '${prefix.replaceAll("'", "'\\''")}'`;
    return kept ? `kvctl undo --push ${revision} ${word}` : `kvctl undo --revision ${revision - 1} --prefix ${word}`;
}

/**
 * @param {import('./store.js').Item} item
 * @returns {Push | undefined}
 */
function parse(item) {
    const json = jsonOf(item.value, 2);
    return json && {
        key: fromJson(item.key, item.key64),
        written: item.revision,
        revision: wholeOf(json.revision) || (item.createRevision ?? 0),
        undoes: wholeOf(json.undoes),
        kept: textOf(json.before) !== '',
        partial: json.partial === true,
        commit: commitOf(json.commit),
    };
}

/**
 * @param {unknown} json
 * @returns {Commit | undefined}
 */
function commitOf(json) {
    if (typeof json !== 'object' || json === null || Array.isArray(json)) {
        return undefined;
    }
    const { id, modified, author, subject } = /** @type {Record<string, unknown>} */ (json);
    const label = textOf(id).slice(0, COMMIT_CHARS) + (modified === true ? ' (modified)' : '');
    return { label, author: textOf(author), subject: textOf(subject) };
}
