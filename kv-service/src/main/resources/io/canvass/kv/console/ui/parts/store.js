// Parts that the pages for keys and for locks share.
import { hex, toPieces } from '../core/bytes.js';
import { html, nothing } from '../core/html.js';
import { unconfirmed } from '../core/remote.js';
import { connection } from '../core/session.js';
import { banner, errorBanner, loading } from './states.js';
import { nameText } from './text.js';

/**
 * Shows a key or name on one line. A byte that is not UTF-8 appears as a marked escape, such as `\xFF`.
 *
 * @param {import('../core/bytes.js').Bytes} bytes
 */
export function name(bytes) {
    return toPieces(bytes).map((piece) => typeof piece === 'string' ? nameText(piece) : html`<span class="escape">\\x${hex(piece)}</span>`);
}

/**
 * @template T
 * @param {import('../core/remote.js').Remote<T>} remote
 * @param {string} failure the title of an error
 * @param {(value: T) => unknown} show
 */
export function whenRead(remote, failure, show) {
    // Otherwise the frame says what is wrong.
    const failed = Boolean(remote.error) && connection.value === 'ready';
    return html`
        ${failed ? html`<div class="card-body">${errorBanner(failure, remote.error)}</div>` : nothing}
        ${remote.value !== undefined ? show(remote.value) : failed ? nothing : loading()}`;
}

export function unconfirmedBanner() {
    return unconfirmed.value ? banner('warn', 'No leader confirms this data', html`
        You see this node's own copy, which may be out of date. Changes need a leader.`) : nothing;
}

/**
 * Buttons at an end stay focusable, so that the keyboard keeps its place.
 *
 * @param {unknown} summary
 * @param {[label: string, go: (() => void) | undefined][]} buttons
 */
export function pager(summary, buttons) {
    return html`
        <div class="pager row spread">
            <span class="hint">${summary}</span>
            <span class="row" ?hidden=${buttons.every(([, go]) => !go)}>${buttons.map(([label, go]) => html`
                <button type="button" class="button small" aria-disabled=${!go} @click=${go}>${label}</button>`)}
            </span>
        </div>`;
}

/** The pages of a list that were visited, each named by where it starts. */
export class Pages {
    /** @type {string[]} */
    #starts = [];
    #id = '';
    #turned;

    /**
     * @param {() => void} turned
     * @param {{id: string, signal: AbortSignal}} [list] keeps the page in the browser's history, for Back and a reload
     */
    constructor(turned, list) {
        this.#turned = turned;
        if (list) {
            this.#id = list.id;
            this.#starts = history.state?.[list.id] ?? [];
            addEventListener('hashchange', () => this.#remember(), { signal: list.signal });
        }
    }

    #remember() {
        if (this.#id && (this.#starts.length > 0 || history.state?.[this.#id])) {
            history.replaceState({ ...history.state, [this.#id]: this.#starts }, '');
        }
    }

    /** Undefined on the first page. */
    get start() {
        return this.#starts.at(-1);
    }

    /**
     * Returns to the previous page, unless the user has already turned the page.
     *
     * @param {string} start of a page that has become empty
     */
    leave(start) {
        if (start === this.start) {
            this.#starts = this.#starts.slice(0, -1);
            this.#remember();
        }
    }

    /**
     * @param {string} summary
     * @param {string | undefined} next the start of the next page, if there is one
     * @param {[string, string]} [labels]
     */
    view(summary, next, [back, forward] = ['Previous', 'Next']) {
        /** @param {string[]} starts */
        const turn = (starts) => () => {
            this.#starts = starts;
            this.#remember();
            this.#turned();
        };
        const paged = this.start !== undefined || next !== undefined;
        return pager(paged ? `Page ${this.#starts.length + 1} · ${summary}` : summary, [
            [back, this.start === undefined ? undefined : turn(this.#starts.slice(0, -1))],
            [forward, next === undefined ? undefined : turn([...this.#starts, next])],
        ]);
    }
}
