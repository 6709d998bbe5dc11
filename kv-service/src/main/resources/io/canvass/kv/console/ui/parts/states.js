// What a page shows in place of data, or above it.
import { ApiError } from '../core/api.js';
import { html, nothing } from '../core/html.js';
import { connection, identity } from '../core/session.js';
import { icon } from './icons.js';
import { text } from './text.js';

/** @typedef {'ok' | 'info' | 'warn' | 'danger'} Tone */

/**
 * @param {Tone} tone
 * @param {unknown} title
 * @param {unknown} [body]
 */
export function banner(tone, title, body) {
    return html`
        <div class="banner ${tone}" role=${tone === 'danger' ? 'alert' : 'status'}>
            ${icon(tone)}
            <div><strong>${title}</strong>${body ? html`<div class="banner-body">${body}</div>` : nothing}</div>
        </div>`;
}

/**
 * @param {unknown} title what failed, such as "The key was not saved"
 * @param {unknown} error
 */
export function errorBanner(title, error) {
    const unknown = error instanceof ApiError && error.outcome === 'unknown';
    return banner(unknown ? 'warn' : 'danger', title, html`
        ${text(error instanceof Error ? error.message : String(error))}
        ${unknown ? 'The change may have been applied. Check before you try again.' : nothing}`);
}

/**
 * Like {@link errorBanner}, for a poll. It shows nothing for the errors that the shell explains.
 *
 * @param {unknown} title
 * @param {unknown} error undefined if the last run succeeded
 */
export function pollError(title, error) {
    return error === undefined || connection.value !== 'ready' ? nothing : errorBanner(title, error);
}

/**
 * @param {import('./icons.js').IconName} iconName
 * @param {unknown} title
 * @param {unknown} [body]
 */
export function empty(iconName, title, body) {
    return html`<div class="empty">${icon(iconName)}<strong>${title}</strong><div>${body}</div></div>`;
}

export function loading() {
    return html`<div class="empty loading" role="status"><span class="spinner"></span>Loading…</div>`;
}

/**
 * @param {import('../core/session.js').Right} right
 * @param {unknown} purpose completes "to …", such as "see the cluster"
 */
export function missingRight(right, purpose) {
    return empty('lock', html`You need the <code>${right}</code> right to ${purpose}`, html`
        You are signed in as <b>${text(identity.value.principal)}</b>. Ask an admin for the right, or use another token.`);
}
