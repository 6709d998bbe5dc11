// One page of a folder, or of the keys with a prefix.
import { fromArray, fromText, toArray, toText } from '../core/bytes.js';
import { bytes, count } from '../core/format.js';
import { html, keyed, nothing, repeat } from '../core/html.js';
import { Remote } from '../core/remote.js';
import { grantedKeys, grantedPrefixes, may, mayUseKey } from '../core/session.js';
import { icon } from '../parts/icons.js';
import { empty, loading, missingRight } from '../parts/states.js';
import { name, Pages, whenRead } from '../parts/store.js';
import { folderOf, link } from './address.js';
import { DeletedKeys } from './deleted-keys.js';
import * as store from './store.js';
import { Usage } from './usage.js';

/** @typedef {import('./address.js').Address} Address */
/** @typedef {{rows: store.Row[], more: boolean, after: string | undefined}} Page */

export class Listing {
    #pages;
    /** @type {Remote<Page> | undefined} */
    #page;
    #prefix;
    #usage;
    #deletedKeys;

    /**
     * @param {{prefix: import('../core/bytes.js').Bytes, separator?: string}} range
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(range, scope) {
        this.#prefix = range.prefix;
        this.#pages = new Pages(() => this.refresh(), { id: JSON.stringify(range), signal: scope.signal });
        this.#usage = new Usage(range.prefix, scope);
        this.#page = !may('read', toArray(range.prefix)) ? undefined : new Remote(async () => {
            const after = this.#pages.start;
            const page = await store.list({ ...range, after }, scope.signal);
            if (range.separator && !store.isLong(range.prefix)) {
                this.#usage.refresh();
            }
            return { ...page, after };
        }, scope);
        const searching = this.#page && !range.separator && !store.isLong(range.prefix);
        this.#deletedKeys = searching ? new DeletedKeys(range.prefix, scope) : undefined;
    }

    refresh() {
        this.#page?.refresh();
    }

    /** @param {Address} address */
    view(address) {
        return !this.#page ? this.#granted(address) : whenRead(this.#page, 'The keys could not be listed', (page) => {
            const { largest } = this.#usage;
            const sortable = !address.search && !store.isLong(this.#prefix) && largest?.length !== 0;
            const bySize = sortable && address.sort === 'size';
            const hasFolders = largest !== undefined || page.rows.some(({ folder }) => folder);
            return html`
                ${sortable && (bySize || hasFolders) ? order(address, bySize) : nothing}
                ${!bySize ? this.#byName(page, address) : !largest ? loading()
                    : list(largest.map((key) => ({ key, folder: true })), address, 'size', this.#usage)}
                ${page.after === undefined ? this.#deletedKeys?.view(address, page.rows) : nothing}
                ${this.#usage.summary()}`;
        });
    }

    /**
     * @param {Page} page
     * @param {Address} address
     */
    #byName({ rows: listed, more, after }, address) {
        const next = more ? listed.at(-1)?.key : undefined;
        const deleted = this.#usage.deleted.filter((key) => key > (after ?? '') && (next === undefined || key < next)
            && !listed.some((row) => row.key === key));
        const rows = [...listed, ...deleted.map((key) => ({ key, folder: true }))]
            .sort((a, b) => a.key < b.key ? -1 : 1);
        if (rows.length === 0 && after === undefined) {
            return address.search ? empty('search', 'No key starts with', html`
                    <p class="mono">${name(this.#prefix)}</p>${this.#otherSearches(address)}`)
                : empty('folder', address.folder ? 'This folder is empty' : 'No keys yet',
                    'New keys appear here at once.');
        }
        const folders = rows.filter(({ folder }) => folder).length;
        const keys = rows.length - folders;
        const counts = [folders > 0 && count(folders, 'folder'), (keys > 0 || folders === 0) && count(keys, 'key')];
        const missed = address.search && after === undefined && rows[0].key !== this.#prefix;
        return html`
            ${list(rows, address, after, this.#usage)}
            ${this.#pages.view(counts.filter(Boolean).join(', '), next)}
            ${missed ? html`<div class="pager small">${this.#otherSearches(address)}</div>` : nothing}`;
    }

    /**
     * A search that starts with the folder is taken as a whole name, but a subfolder can have the same name.
     *
     * @param {Address} address
     */
    #otherSearches(address) {
        const { folder, search = '' } = address;
        const nested = folder && fromText(search) === this.#prefix ? toText(folder + this.#prefix) : undefined;
        return html`
            <a href=${link({ ...address, key: this.#prefix, view: 'history', revision: undefined })}
                ?hidden=${store.isLong(this.#prefix)}>Look for a deleted key of this name</a>
            ${nested ? html`<div><a href=${link({ ...address, search: nested })}
                >Search for <span class="mono">${name(fromText(nested))}</span></a></div>` : nothing}`;
    }

    /**
     * The API does not filter a listing by rights, so the page offers the prefixes and keys that the token may read.
     *
     * @param {Address} address
     */
    #granted(address) {
        const searched = address.search && mayUseKey('read', toArray(this.#prefix)) ? [this.#prefix] : [];
        const prefixes = new Set(grantedPrefixes('read').map(fromArray));
        const rows = [...new Set([...prefixes, ...grantedKeys('read'), ...searched])]
            .filter((key) => key.startsWith(this.#prefix)).sort().map((key) => ({ key, folder: prefixes.has(key) }));
        if (rows.length === 0) {
            return missingRight('read', this.#prefix ? html`list <span class="mono">${name(this.#prefix)}</span>` : 'browse keys');
        }
        return html`
            ${list(rows, address, undefined, this.#usage)}
            <p class="pager hint">Your token may read these names. It may not list the others.</p>`;
    }
}

/**
 * @param {Address} address
 * @param {boolean} bySize
 */
function order(address, bySize) {
    return html`
        <nav class="segmented order" aria-label="Order">
            <a href=${link({ ...address, sort: undefined })} aria-current=${bySize ? nothing : 'true'}>By name</a>
            <a href=${link({ ...address, sort: 'size' })} aria-current=${bySize ? 'true' : nothing}>Largest folders</a>
        </nav>`;
}

/**
 * @param {store.Row[]} rows
 * @param {Address} address
 * @param {string | undefined} page a new page starts at its top
 * @param {Usage} usage
 */
function list(rows, { folder, search, sort, key: selected }, page, usage) {
    const shared = folderOf(folder).length;
    return keyed(page, html`
        <ul class="rows" @keydown=${moveFocus}>${repeat(rows, ({ key }) => key, ({ key, folder: isFolder, size, lease }) => html`
            <li><a href=${link(isFolder ? { folder: key, sort } : { folder, search, key })}
                aria-current=${!isFolder && key === selected ? 'true' : nothing}>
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
