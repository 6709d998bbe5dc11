// The locks and elections of a lease. The API only counts them, so the page searches the queues.
import { fromArray, fromJson, toBase64Url } from '../core/bytes.js';
import { read } from '../core/remote.js';
import { grantedPrefixes } from '../core/session.js';

const PER_READ = 1000;

/** @typedef {{kind: 'locks' | 'elections', name: import('../core/bytes.js').Bytes}} LeasedLock */

/**
 * Searches the first page of each prefix that the token may see. A page has only the first waiters of a queue.
 *
 * @param {string} lease
 * @param {AbortSignal} signal
 * @returns {Promise<LeasedLock[]>}
 */
export async function findLocks(lease, signal) {
    const granted = [...new Set(grantedPrefixes('lock').map(fromArray))];
    const prefixes = granted.filter((prefix) => !granted.some((other) => other !== prefix && prefix.startsWith(other)));
    /** @type {LeasedLock[]} */
    const found = [];
    for (const kind of /** @type {const} */ (['locks', 'elections'])) {
        for (const prefix of prefixes) {
            const query = { prefix64: toBase64Url(prefix) || undefined, limit: PER_READ };
            /** @type {{items: import('./queues.js').Queue[]}} */
            const { items } = await read(`v1/${kind}`, query, signal);
            found.push(...items.filter((queue) => [queue, ...queue.waiting].some((place) => place.lease === lease))
                .map((queue) => ({ kind, name: fromJson(queue.name, queue.name64) })));
        }
    }
    return found;
}
