// What the readers of a folder's reports and of its pushes share.
import { toArray } from '../core/bytes.js';
import { poll } from '../core/poll.js';
import { Remote } from '../core/remote.js';
import { isReserved, reservedPrefix } from '../core/reserved.js';
import { may } from '../core/session.js';
import { isLong } from './store.js';

const MAX_DEPTH = 8;
const READ_EVERY_MS = 1000;
const READ_EMPTY_EVERY_MS = 5000;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/**
 * The folders that contain a key or a prefix, outermost first. A folder contains itself.
 *
 * @param {Bytes} path
 * @returns {{readable: Bytes[], denied: Bytes[]}}
 */
export function foldersOf(path) {
    const folders = [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index + 1))
        .filter((folder) => !isReserved(folder) && !isLong(reservedPrefix(folder, 'instances')));
    const denied = folders.filter((folder) => !may('read', toArray(folder)));
    const readable = folders.filter((folder) => !denied.includes(folder))
        .filter((folder, depth) => depth < MAX_DEPTH || folder === path);
    return { readable, denied };
}

/**
 * Polls, because the page's watch does not cover the reserved prefix.
 *
 * @template T
 * @param {(last: T | undefined) => Promise<T>} load
 * @param {(value: T) => boolean} isEmpty an empty result is read again less often
 * @param {import('../core/remote.js').Scope} scope
 * @param {() => boolean} isPaused
 */
export function follow(load, isEmpty, scope, isPaused) {
    let readAt = 0;
    /** @type {Remote<T>} */
    const remote = new Remote((last) => {
        readAt = performance.now();
        return load(last);
    }, scope);
    poll(async () => {
        const hasContent = remote.value !== undefined && !isEmpty(remote.value);
        if (!isPaused() && (hasContent || performance.now() - readAt > READ_EMPTY_EVERY_MS)) {
            remote.refresh();
        }
    }, { everyMs: READ_EVERY_MS, signal: scope.signal, onError: reportError });
    return remote;
}

/**
 * Any program may have written the value, so no field's type is certain.
 *
 * @param {string | undefined} value
 * @param {number} format
 * @returns {Record<string, unknown> | undefined} nothing for another format
 */
export function jsonOf(value, format) {
    try {
        const json = JSON.parse(value ?? '');
        return json.format === format ? json : undefined;
    } catch {
        return undefined;
    }
}

/** @param {unknown} field */
export function textOf(field) {
    return typeof field === 'string' ? field : '';
}

/** @param {unknown} field */
export function wholeOf(field) {
    return Number.isSafeInteger(field) ? Number(field) : 0;
}
