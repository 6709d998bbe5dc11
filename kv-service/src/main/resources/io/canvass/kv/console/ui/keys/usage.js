// The keys and the disk space of the folders in a listing.
import { requestJson } from '../core/api.js';
import { fromJson, toBase64Url } from '../core/bytes.js';
import { bytes, count, number } from '../core/format.js';
import { html, nothing } from '../core/html.js';
import { unconfirmed } from '../core/remote.js';
import { connection } from '../core/session.js';
import { text } from '../parts/text.js';

const MAX_FOLDERS = 1000;
const MIN_PAUSE_MS = 2000;
/** A busy folder must not keep its node measuring, so a read is followed by a pause of this many times its duration. */
const PAUSE_FACTOR = 20;
const MAX_PAUSE_AFTER_FAILURE_MS = 30_000;
/** A folder without keys is listed by name only if it takes this share of the space. */
const DELETED_SHARE = 0.01;
/** The node estimates in blocks of about this size, so it can report 0 for a small folder. */
const BLOCK_BYTES = 4096;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{folder?: string, folder64?: string, keys: number, bytes: number}} Folder */
/** @typedef {Folder & {folders: Folder[], more: boolean, partial: boolean}} Report */

export class Usage {
    /** @type {Map<Bytes, Folder>} largest first */
    #folders = new Map();
    /** @type {Report | undefined} */
    #report;
    #failure = '';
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
        if (!this.#busy && !this.#scope.signal.aborted && connection.value === 'ready') {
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
        try {
            this.#report = await requestJson('v1/usage', { query, signal: this.#scope.signal });
            this.#failure = '';
        } catch (error) {
            this.#report = undefined;
            this.#failure = error instanceof Error ? error.message : String(error);
        }
        const folders = this.#report?.folders ?? [];
        this.#folders = new Map(folders.map((folder) => [fromJson(folder.folder, folder.folder64), folder]));
        this.#scope.draw();
        const pauseMs = Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * (performance.now() - began));
        setTimeout(() => {
            this.#busy = false;
            if (this.#wanted) {
                this.refresh();
            }
        }, this.#failure ? Math.min(pauseMs, MAX_PAUSE_AFTER_FAILURE_MS) : pauseMs);
    }

    /** The folders, largest first. Undefined until the first read has ended. */
    get largest() {
        return this.#report || this.#failure ? [...this.#folders.keys()] : undefined;
    }

    /** The large folders that have only history, so that no listing of keys has them. */
    get deleted() {
        const least = DELETED_SHARE * (this.#report?.bytes ?? 0);
        return [...this.#folders].filter(([, folder]) => folder.keys === 0 && folder.bytes > least).map(([key]) => key);
    }

    /** The total, and why numbers are missing. */
    summary() {
        const report = this.#report;
        if (this.#failure && connection.value === 'ready') {
            return html`<p class="pager small warn toned total" role="status"
                >The sizes could not be read. ${text(this.#failure)}</p>`;
        }
        return !report?.bytes && !report?.keys ? nothing : html`
            <p class="pager hint total">Total: ${count(report.keys, 'key')} · ${size(report.bytes)} with history.
                ${report.more ? `Only the ${number(report.folders.length)} largest folders have numbers.` : nothing}
                ${report.partial ? 'There are too many keys or folders to measure all the small ones.' : nothing}</p>`;
    }

    /** @param {Bytes} name */
    view(name) {
        const folder = this.#folders.get(name);
        return !folder ? nothing : html`
            <span class="hint usage" title="Its keys, and their estimated disk space with history"
                >${count(folder.keys, 'key')} · ${size(folder.bytes)}</span>`;
    }
}

/** @param {number} estimate in bytes */
function size(estimate) {
    return estimate < BLOCK_BYTES ? `under ${bytes(BLOCK_BYTES)}` : `≈${bytes(estimate)}`;
}
