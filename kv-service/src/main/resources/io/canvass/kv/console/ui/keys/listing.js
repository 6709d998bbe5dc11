// One page of a folder, or of the keys with a prefix.
import { fromArray, toArray } from '../core/bytes.js';
import { bytes, count } from '../core/format.js';
import { html, keyed, nothing, repeat } from '../core/html.js';
import { Remote } from '../core/remote.js';
import { grantedPrefixes, may } from '../core/session.js';
import { icon } from '../parts/icons.js';
import { empty, missingRight } from '../parts/states.js';
import { name, Pages, whenRead } from '../parts/store.js';
import { folderOf, link } from './address.js';
import * as store from './store.js';
import { Usage } from './usage.js';

/** @typedef {import('./address.js').Address} Address */

export class Listing {
    #pages = new Pages(() => this.refresh());
    /** @type {Remote<{rows: store.Row[], more: boolean, after: string | undefined}> | undefined} */
    #page;
    #prefix;
    #usage;

    /**
     * @param {{prefix: import('../core/bytes.js').Bytes, separator?: string}} range
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(range, scope) {
        this.#prefix = range.prefix;
        this.#usage = new Usage(range.prefix, scope);
        this.#page = !may('read', toArray(range.prefix)) ? undefined : new Remote(async () => {
            const after = this.#pages.start;
            const page = await store.list({ ...range, after }, scope.signal);
            if (page.rows.some(({ folder }) => folder) && !store.isLong(range.prefix)) {
                this.#usage.refresh();
            }
            return { ...page, after };
        }, scope);
    }

    refresh() {
        this.#page?.refresh();
    }

    /** @param {Address} address */
    view(address) {
        return !this.#page ? this.#granted(address) : whenRead(this.#page, 'The keys could not be listed', ({ rows, more, after }) => {
            if (rows.length === 0 && after === undefined) {
                return address.search ? empty('search', 'No key starts with', html`
                        <p class="mono">${name(this.#prefix)}</p>
                        <a href=${link({ ...address, key: this.#prefix, view: 'history', revision: undefined })}
                            ?hidden=${store.isLong(this.#prefix)}>Look for a deleted key of this name</a>`)
                    : empty('folder', address.folder ? 'This folder is empty' : 'No keys yet', 'New keys appear here at once.');
            }
            const folders = rows.filter(({ folder }) => folder).length;
            const counts = [folders > 0 && count(folders, 'folder'), (rows.length > folders || folders === 0) && count(rows.length - folders, 'key')];
            return html`
                ${list(rows, address, after, this.#usage)}
                ${this.#pages.view(counts.filter(Boolean).join(', '), more ? rows.at(-1)?.key : undefined)}`;
        });
    }

    /**
     * The API does not filter a listing by rights, so the page offers the prefixes that the token may read.
     *
     * @param {Address} address
     */
    #granted(address) {
        const prefixes = [...new Set(grantedPrefixes('read').map(fromArray))].filter((prefix) => prefix.startsWith(this.#prefix)).sort();
        if (prefixes.length === 0) {
            return missingRight('read', this.#prefix ? html`list <span class="mono">${name(this.#prefix)}</span>` : 'browse keys');
        }
        return html`
            ${list(prefixes.map((key) => ({ key, folder: true })), address, undefined, this.#usage)}
            <p class="pager hint">Your token may read only these prefixes.</p>`;
    }
}

/**
 * @param {store.Row[]} rows
 * @param {Address} address
 * @param {string | undefined} page a new page starts at its top
 * @param {Usage} usage
 */
function list(rows, { folder, search, key: selected }, page, usage) {
    const shared = folderOf(folder).length;
    return keyed(page, html`
        <ul class="rows" @keydown=${moveFocus}>${repeat(rows, ({ key }) => key, ({ key, folder: isFolder, size, lease }) => html`
            <li><a href=${link(isFolder ? { folder: key } : { folder, search, key })} aria-current=${!isFolder && key === selected ? 'true' : nothing}>
                ${icon(isFolder ? 'folder' : 'file')}
                <span class="mono">${name(key.slice(shared) || key)}</span>
                ${lease ? html`<span class="muted" title="Has a lease">${icon('clock')}<span class="visually-hidden">has a lease</span></span>` : nothing}
                ${isFolder ? usage.view(key) : nothing}
                ${isFolder ? icon('chevron') : html`<span class="hint">${size === undefined ? nothing : bytes(size)}</span>`}
            </a></li>`)}
        </ul>`);
}

/** @param {KeyboardEvent} event */
function moveFocus(event) {
    const links = [.../** @type {HTMLElement} */ (event.currentTarget).querySelectorAll('a')];
    const at = links.findIndex((anchor) => anchor === event.target);
    const target = links[{ ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: links.length - 1 }[event.key] ?? -1];
    if (target) {
        event.preventDefault();
        target.focus();
    }
}
