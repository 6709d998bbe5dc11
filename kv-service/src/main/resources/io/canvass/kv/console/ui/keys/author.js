// Who made a change, and when.
import { time } from '../core/format.js';
import { html } from '../core/html.js';
import { nameText } from '../parts/text.js';

/** @typedef {{author?: string, time?: string}} Authorship either may be missing; the time is in RFC 3339 */

const UNKNOWN = html`
    <span class="muted" aria-hidden="true">–</span><span class="visually-hidden">Not recorded</span>`;

/** @param {Authorship} change */
export function authorOf({ author }) {
    return author === undefined ? UNKNOWN : nameText(author);
}

/** @param {Authorship} change */
export function timeOf({ time: instant }) {
    return instant === undefined ? UNKNOWN : html`<time datetime=${instant} title=${instant}>${time(instant)}</time>`;
}
