// How the tables show a holder, a lease and its remaining time, which counts down between two reads.
import { duration } from '../core/format.js';
import { html } from '../core/html.js';
import { icon } from '../parts/icons.js';

export const KINDS = {
    locks: { noun: 'lock', holder: 'Holder', none: 'No lock is held', icon: /** @type {const} */ ('lock') },
    elections: { noun: 'election', holder: 'Leader', none: 'No election has a candidate', icon: /** @type {const} */ ('crown') },
};

/** @param {keyof typeof KINDS} kind */
export function holderMark(kind) {
    return html`<span class="place badge ok" role="img" aria-label=${KINDS[kind].holder}>${icon(KINDS[kind].icon)}</span>`;
}

/**
 * @param {number | null} expiresInMs a lower bound, or null if the leader did not report one
 * @param {number} readAt when the request was sent, by `performance.now()`
 */
export function remaining(expiresInMs, readAt) {
    if (expiresInMs === null) {
        return html`<span class="muted" title="Only the leader knows the remaining time">unknown</span>`;
    }
    const seconds = Math.floor((expiresInMs - (performance.now() - readAt)) / 1000);
    return seconds < 1 ? html`<span class="warn toned">under 1 s</span>` : duration(seconds * 1000);
}

/** @param {string} ttl as the API writes it, such as `30m` or `127997ms` */
export function timeToLive(ttl) {
    const [, amount, unit = ''] = /^(\d+)(ms|[smhd])$/.exec(ttl) ?? [];
    const unitMs = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }[unit];
    return unitMs ? duration(Number(amount) * unitMs).replace(/ 0 \w+$/, '') : ttl;
}

/** @param {string} id */
export function leaseLink(id) {
    return html`<a class="mono" href="#/locks/leases?lease=${id}">${id}</a>`;
}

/**
 * @param {string} tab
 * @param {string} search
 * @param {number} chosen the position of a prefix among those of the token
 */
export function listLink(tab, search, chosen = 0) {
    const query = String(
        new URLSearchParams({ ...(search ? { q: search } : {}), ...(chosen ? { in: String(chosen) } : {}) }));
    return `#/locks/${tab}${query && `?${query}`}`;
}
