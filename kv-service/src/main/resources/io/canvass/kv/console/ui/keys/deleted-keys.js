// The deleted keys that a search finds. They are read once for each search, because the node has to scan its changes.
import { requestJson } from '../core/api.js';
import { fromJson, toBase64Url } from '../core/bytes.js';
import { html, nothing } from '../core/html.js';
import { Remote } from '../core/remote.js';
import { name } from '../parts/store.js';
import { folderOf, link } from './address.js';

const SEARCHED_CHANGES = 1000;
const MAX_SHOWN = 50;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

export class DeletedKeys {
    #found;

    /**
     * @param {Bytes} prefix
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(prefix, scope) {
        this.#found = new Remote(() => findDeleted(prefix, scope.signal), scope);
    }

    /**
     * @param {import('./address.js').Address} address
     * @param {{key: Bytes}[]} existing the listed keys, some of which may have been restored since the search
     */
    view(address, existing) {
        const { value: { keys = [], more = false } = {}, error } = this.#found;
        const deleted = keys.filter((key) => !existing.some((row) => row.key === key));
        const note = error ? 'The deleted keys could not be read.'
            : more || deleted.length > MAX_SHOWN
                ? 'Some deleted keys may be missing here. A longer prefix may find them.' : '';
        return deleted.length === 0 && !note ? nothing : html`
            <section class="pager stack deleted-keys" aria-label="Deleted keys">
                <h3>Deleted keys</h3>
                ${deleted.slice(0, MAX_SHOWN).map((key) => html`
                    <a class="mono" href=${link({ ...address, key, view: 'history', revision: undefined })}
                        >${name(key.slice(folderOf(address.folder).length))}</a>`)}
                ${note ? html`<p class="hint">${note}</p>` : nothing}
            </section>`;
    }
}

/**
 * @param {Bytes} prefix
 * @param {AbortSignal} signal
 * @returns the keys whose last change was a deletion, newest first
 */
async function findDeleted(prefix, signal) {
    const query = { prefix64: toBase64Url(prefix), limit: SEARCHED_CHANGES };
    /** @type {{items: import('./watch.js').Changed[], more: boolean}} */
    const { items, more } = await requestJson('v1/changes', { query, signal });
    /** @type {Map<Bytes, string>} */
    const lastChanges = new Map();
    for (const item of items) {
        const key = fromJson(item.key, item.key64);
        lastChanges.set(key, lastChanges.get(key) ?? item.type);
    }
    return { keys: [...lastChanges].filter(([, type]) => type === 'delete').map(([key]) => key), more };
}
