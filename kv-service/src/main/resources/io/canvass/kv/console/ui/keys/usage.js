// The keys and the disk space of the folders in a listing.
import { requestJson } from '../core/api.js';
import { fromJson, toBase64Url } from '../core/bytes.js';
import { bytes, count } from '../core/format.js';
import { html, nothing } from '../core/html.js';
import { unconfirmed } from '../core/remote.js';

const MAX_FOLDERS = 1000;
const MIN_PAUSE_MS = 2000;
/** A busy folder must not keep its node measuring, so a read is followed by a pause of this many times its duration. */
const PAUSE_FACTOR = 20;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{folder?: string, folder64?: string, keys: number, bytes: number}} Folder */

export class Usage {
    /** @type {Map<Bytes, Folder>} */
    #folders = new Map();
    #busy = false;
    #wanted = false;
    #prefix;
    #scope;

    /**
     * @param {Bytes} prefix
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(prefix, scope) {
        this.#prefix = prefix;
        this.#scope = scope;
    }

    /** Reads now, or after the pause. */
    refresh() {
        this.#wanted = true;
        if (!this.#busy && !this.#scope.signal.aborted) {
            void this.#read();
        }
    }

    async #read() {
        this.#busy = true;
        this.#wanted = false;
        const began = performance.now();
        const query = {
            prefix64: this.#prefix ? toBase64Url(this.#prefix) : undefined,
            limit: MAX_FOLDERS,
            consistency: unconfirmed.value ? 'local' : undefined,
        };
        /** @type {{folders: Folder[]}} The listing is useful without the numbers. */
        const { folders } = await requestJson('v1/usage', { query, signal: this.#scope.signal }).catch(() => ({ folders: [] }));
        this.#folders = new Map(folders.map((folder) => [fromJson(folder.folder, folder.folder64), folder]));
        this.#scope.draw();
        setTimeout(() => {
            this.#busy = false;
            if (this.#wanted) {
                this.refresh();
            }
        }, Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * (performance.now() - began)));
    }

    /** @param {Bytes} name */
    view(name) {
        const folder = this.#folders.get(name);
        return !folder ? nothing : html`
            <span class="hint usage" title="Its keys, and their estimated disk space with history"
                >${count(folder.keys, 'key')} · ≈${bytes(folder.bytes)}</span>`;
    }
}
