// The retained versions of a key, and the difference between two of them.
import { bytes, count, number } from '../core/format.js';
import { html, live, nothing, repeat } from '../core/html.js';
import { Remote, Slot } from '../core/remote.js';
import { banner, empty } from '../parts/states.js';
import { Pages, whenRead } from '../parts/store.js';
import { authorOf, timeOf } from './author.js';
import { difference } from './diff.js';
import { Recovery } from './recovery.js';
import * as store from './store.js';

/**
 * @typedef {object} Actions
 * @property {(revision: number) => string} linkTo
 * @property {(version: store.Version) => unknown} onVersion
 * @property {(from: store.Entry, to: store.Entry) => unknown} onDifference
 */

export class History {
    /** @type {{from: number, to: number} | undefined} only the user changes it, because a button acts on it */
    #chosen;
    /** The newest revision at the time of that choice. */
    #known = 0;
    /** @type {store.Versions & {start: string | undefined} | undefined} */
    #shown;
    /** The rows do not move under the pointer, because each has a button. */
    #pointedAt = false;
    /** @type {Slot<Remote<[store.Entry, store.Entry]>>} */
    #compared;
    /** @type {Recovery | undefined} */
    #recovery;
    #pages = new Pages(() => this.refresh());
    #page;
    #key;
    #scope;

    /**
     * @param {import('../core/bytes.js').Bytes} key
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(key, scope) {
        this.#key = key;
        this.#scope = scope;
        this.#compared = new Slot(scope);
        this.#page = new Remote(async () => {
            const { start } = this.#pages;
            return { ...await store.history(key, start, scope.signal), start };
        }, scope);
    }

    refresh() {
        this.#page.refresh();
    }

    /** @param {Actions} actions */
    view(actions) {
        const point = (/** @type {Event} */ { type }) => {
            this.#pointedAt = type === 'pointerenter';
            this.#scope.draw();
        };
        return html`<div @pointerenter=${point} @pointerleave=${point}>${this.#content(actions)}</div>`;
    }

    /** @param {Actions} actions */
    #content({ linkTo, onVersion, onDifference }) {
        return whenRead(this.#page, 'The history could not be read', (latest) => {
            const held = this.#pointedAt && this.#shown?.versions.length && this.#shown.start === latest.start;
            const page = this.#shown = (held && this.#shown) || latest;
            const { versions, more } = page;
            const [newest, previous] = versions;
            if (!newest && this.#pages.start === undefined) {
                return empty('clock', 'No history', html`
                    The key has never existed, or its versions have been compacted. ${this.#advice()}`);
            }
            const pair = this.#chosen ?? { from: (previous ?? newest)?.revision ?? 0, to: newest?.revision ?? 0 };
            if (!this.#chosen) {
                this.#chosen = previous && pair;
                this.#known = pair.to;
            }
            return html`
                <div class="table-scroll">
                    <table class="table versions">
                        <thead><tr>
                            <th>From</th><th>To</th><th>Revision</th><th>Version</th><th>Author</th><th>Time</th>
                            <th class="numeric">Size</th>
                            <th><span class="visually-hidden">Actions</span></th>
                        </tr></thead>
                        <tbody>${repeat(versions, ({ revision }) => revision,
                            (version) => this.#row(version, pair, linkTo, onVersion(version)))}</tbody>
                    </table>
                </div>
                ${this.#pages.view(count(versions.length, 'retained version'), more ? String(versions.at(-1)?.revision) : undefined, ['Newer', 'Older'])}
                ${this.#comparison(pair, onDifference)}
                ${this.#changedNotice(latest.versions[0])}
                <p class="pager hint reach">${reach(page, () => this.#advice())}</p>`;
        });
    }

    /** The pushes are read only if versions are missing. */
    #advice() {
        this.#recovery ??= new Recovery(this.#key, this.#scope);
        return this.#recovery.view();
    }

    /** @param {store.Version | undefined} newest */
    #changedNotice(newest) {
        const show = () => {
            this.#chosen = this.#shown = undefined;
            this.#scope.draw();
        };
        return !newest || newest.revision <= this.#known ? nothing : html`
            <div class="card-body">${banner('info', 'The key has a newer version', html`
                Revision ${newest.revision} was written${
                    newest.author === undefined ? nothing : html` by <b>${authorOf(newest)}</b>`}.
                <div class="row"><button class="button small" @click=${show}>Show that change</button></div>`)}</div>`;
    }

    /**
     * @param {store.Version} version
     * @param {{from: number, to: number}} pair
     * @param {(revision: number) => string} linkTo
     * @param {unknown} action
     */
    #row({ revision, version, size, author, time }, pair, linkTo, action) {
        /** @param {'from' | 'to'} side */
        const radio = (side) => html`
            <input type="radio" name=${side} aria-label="Compare ${side} revision ${revision}" .checked=${live(pair[side] === revision)}
                @change=${() => this.#choose({ ...pair, [side]: revision })}>`;
        return html`
            <tr>
                <td>${radio('from')}</td>
                <td>${radio('to')}</td>
                <td>${version ? html`<a href=${linkTo(revision)}>${revision}</a>` : revision}</td>
                <td>
                    ${version ? number(version) : html`<span class="badge danger">deleted</span>`}
                    ${version === 1 ? html`<span class="badge ok">created</span>` : nothing}
                </td>
                <td class="author">${authorOf({ author })}</td>
                <td class="muted">${timeOf({ time })}</td>
                <td class="numeric muted">${version ? bytes(size) : ''}</td>
                <td class="numeric">${action}</td>
            </tr>`;
    }

    /** @param {{from: number, to: number}} pair */
    #choose(pair) {
        this.#chosen = pair;
        this.#known = Math.max(this.#known, pair.from, pair.to);
        this.#scope.draw();
    }

    /**
     * @param {{from: number, to: number}} pair
     * @param {Actions['onDifference']} actionOn
     */
    #comparison({ from, to }, actionOn) {
        const values = this.#compared.show([from, to], (scope) => from === to ? undefined : new Remote(() => Promise.all([
            store.getVersion(this.#key, from, scope.signal),
            store.getVersion(this.#key, to, scope.signal),
        ]), scope));
        return values && html`
            <div class="card-body stack comparison">
                <div class="row spread">
                    <h3>From revision ${from} to ${to}</h3>
                    ${values.value ? actionOn(...values.value) : nothing}
                </div>
                ${whenRead(values, 'The versions could not be read', ([before, after]) => difference(before.value, after.value))}
            </div>`;
    }
}

/**
 * Compaction keeps the version that was current at its revision, so a key's history can be older than that revision.
 *
 * @param {store.Versions} page
 * @param {() => unknown} advice
 */
function reach({ versions, more, compactRevision }, advice) {
    const oldest = more ? undefined : versions.at(-1);
    if (compactRevision === 0) {
        return 'History is complete: nothing has been compacted.';
    }
    const since = oldest?.time === undefined ? nothing : html` (${timeOf(oldest)})`;
    if (oldest?.version === 1) {
        return html`History reaches back to the creation of this key at revision ${oldest.revision}${since}.`;
    }
    return html`History reaches back to revision ${oldest?.revision ?? compactRevision}${since}.
        Older versions were compacted, by hand or by the limits of <code>kv.history</code>. ${advice()}`;
}
