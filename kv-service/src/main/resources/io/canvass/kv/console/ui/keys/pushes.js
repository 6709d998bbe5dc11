// The pushes to a folder, each with the command that undoes it.
import { html, nothing, repeat } from '../core/html.js';
import { pollError } from '../parts/states.js';
import { text } from '../parts/text.js';
import { authorOf, timeOf } from './author.js';
import { foldersOf, follow } from './folder-keys.js';
import { readPushes, undoCommand } from './push-records.js';
import { authorship } from './store.js';

// kvctl keeps ten records, and writes a new one before it deletes the oldest.
const MAX_SHOWN = 20;
// kvctl cuts a commit's texts at 200 code points, but another program may have written the record.
const MAX_CHARS = 400;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {import('./push-records.js').Push & {by: import('./author.js').Authorship}} Row */
/** @typedef {{rows: Row[], more: boolean}} Rows */

export class Pushes {
    /** @type {import('../core/remote.js').Remote<Rows> | undefined} */
    #remote;
    #folder;

    /**
     * @param {Bytes} folder
     * @param {import('../core/remote.js').Scope} scope
     * @param {() => boolean} isPaused
     */
    constructor(folder, scope, isPaused) {
        this.#folder = folder;
        if (foldersOf(folder).readable.includes(folder)) {
            const load = (/** @type {Rows | undefined} */ last) => readRows(folder, last?.rows ?? [], scope.signal);
            this.#remote = follow(load, ({ rows }) => rows.length === 0, scope, isPaused);
        }
    }

    view() {
        const failure = pollError('The pushes could not be read', this.#remote?.error);
        if (failure !== nothing) {
            return html`<div class="card-body">${failure}</div>`;
        }
        const { rows = [], more = false } = this.#remote?.value ?? {};
        return rows.length === 0 ? nothing : html`
            <section class="pushes" aria-label="Pushes">
                <div class="card-header"><h2>Pushes</h2></div>
                <ol class="live" tabindex="0">${repeat(rows, ({ key }) => key, (push) => row(this.#folder, push))}</ol>
                <p class="pager hint">An undo returns the whole folder to its state before that push, so it also undoes
                    all later changes. ${more ? html`<code>kvctl pushes</code> lists the older pushes.` : nothing}</p>
            </section>`;
    }
}

/**
 * The node has recorded the time and the principal, so no push can claim them.
 *
 * @param {Bytes} folder
 * @param {Row[]} known
 * @param {AbortSignal} signal
 * @returns {Promise<Rows>}
 */
async function readRows(folder, known, signal) {
    const pushes = await readPushes(folder, signal);
    const rows = await Promise.all(pushes.slice(0, MAX_SHOWN).map(async (push) => ({
        ...push,
        by: known.find(({ key, written }) => key === push.key && written === push.written)?.by
            ?? (push.partial ? {} : await authorship(push.key, push.written, signal)),
    })));
    return { rows, more: pushes.length > MAX_SHOWN };
}

/**
 * @param {Bytes} folder
 * @param {Row} push
 */
function row(folder, push) {
    const { revision, by, undoes, commit } = push;
    const command = undoCommand(folder, push);
    return html`
        <li>
            <p>
                <b class="push">Push ${revision}</b>
                ${undoes ? html`<span class="badge info undoes">undo of ${undoes}</span>` : nothing}
                <span class="muted">${timeOf(by)}</span>
                ${by.author === undefined ? nothing : html`<span class="muted by">by ${authorOf(by)}</span>`}
            </p>
            ${command ? html`<code class="command">${text(command)}</code>` : nothing}
            ${!commit ? nothing : html`
                <p class="origin">
                    <span class="mono commit">${text(commit.label)}</span>
                    <span class="subject">${text(commit.subject.slice(0, MAX_CHARS))}</span>
                    <span class="muted commit-author">${text(commit.author.slice(0, MAX_CHARS))}</span>
                </p>`}
        </li>`;
}
