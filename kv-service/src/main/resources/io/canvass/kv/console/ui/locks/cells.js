// How the tables show a lease and its remaining time, which counts down between two reads.
import { duration } from '../core/format.js';
import { html } from '../core/html.js';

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

/** @param {string} id */
export function leaseLink(id) {
    return html`<a class="mono" href="#/locks/leases?lease=${id}">${id}</a>`;
}
