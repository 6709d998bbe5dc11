// The list of leases, and one lease with its keys.
import { ApiError } from '../core/api.js';
import { fromJson, toPieces } from '../core/bytes.js';
import { count, number } from '../core/format.js';
import { html, nothing, repeat } from '../core/html.js';
import { read, Remote, Slot } from '../core/remote.js';
import { linkToKey } from '../keys/address.js';
import { icon } from '../parts/icons.js';
import { empty } from '../parts/states.js';
import { name, Pages, whenRead } from '../parts/store.js';
import { text } from '../parts/text.js';
import { KINDS, leaseLink, listLink, remaining, timeToLive } from './cells.js';
import { findLocks } from './lease-locks.js';

const PER_PAGE = 50;
const READS_PER_SEARCH = 5;

/** @typedef {{id: string, ttl: string, expiresInMs: number | null, attached: number, anonymous: boolean, ending: boolean}} Lease */
/** @typedef {Lease & {keys: {key?: string, key64?: string}[], next?: string, readAt: number}} LeaseWithKeys */

export class Leases {
    #pages;
    /** @type {Remote<{items: Lease[], next?: string, readAt: number}>} */
    #page;

    /** @param {import('../core/remote.js').Scope} scope */
    constructor(scope) {
        this.#pages = new Pages(() => this.refresh(), { id: 'leases', signal: scope.signal });
        this.#page = new Remote(async () => ({
            readAt: performance.now(),
            .../** @type {{items: Lease[]}} */ (await read('v1/leases', { limit: PER_PAGE, cursor: this.#pages.start }, scope.signal)),
        }), scope);
    }

    refresh() {
        this.#page.refresh();
    }

    view() {
        return whenRead(this.#page, 'The leases could not be listed', ({ items, next, readAt }) => {
            if (items.length === 0 && this.#pages.start === undefined) {
                return empty('clock', 'No leases', 'A lease deletes its keys and releases its locks when nobody renews it.');
            }
            return html`
                <div class="table-scroll" tabindex="0" role="region" aria-label="leases">
                    <table class="table leases">
                        <thead><tr>
                            <th>Lease</th><th>Origin</th><th class="numeric">Attached</th><th class="numeric">TTL</th><th class="numeric">Expires in</th>
                        </tr></thead>
                        <tbody>${repeat(items, ({ id }) => id, (lease) => html`
                            <tr>
                                <td>${leaseLink(lease.id)}</td>
                                <td class="muted">${originOf(lease)}</td>
                                <td class="numeric">${number(lease.attached)}</td>
                                <td class="numeric">${timeToLive(lease.ttl)}</td>
                                <td class="numeric">${expiry(lease, readAt)}</td>
                            </tr>`)}
                        </tbody>
                    </table>
                </div>
                ${this.#pages.view(count(items.length, 'lease'), next)}`;
        });
    }
}

export class OneLease {
    #pages = new Pages(() => this.refresh());
    /** @type {Remote<LeaseWithKeys | null>} null if there is no such lease */
    #lease;
    /** @type {Slot<Remote<import('./lease-locks.js').LeasedLock[]>>} */
    #locks;
    #refreshes = 0;
    #id;

    /**
     * @param {string} id
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(id, scope) {
        this.#id = id;
        this.#locks = new Slot(scope);
        this.#lease = new Remote(async (last) => last === null || !/^[\da-f]{1,16}$/.test(id) ? null : this.#read(scope.signal), scope);
    }

    refresh() {
        this.#lease.refresh();
        // The search is large, so it is repeated less often.
        if (++this.#refreshes % READS_PER_SEARCH === 0) {
            this.#locks.content?.refresh();
        }
    }

    /** @param {AbortSignal} signal */
    async #read(signal) {
        const query = { keys: true, limit: PER_PAGE, cursor: this.#pages.start };
        try {
            const readAt = performance.now();
            return { .../** @type {LeaseWithKeys} */ (await read(`v1/leases/${this.#id}`, query, signal)), readAt };
        } catch (error) {
            if (error instanceof ApiError && error.status === 404) {
                return null;
            }
            throw error;
        }
    }

    view() {
        return html`
            <div class="card-header">
                <h2 tabindex="-1">Lease <span class="mono">${text(this.#id)}</span></h2>
                <a class="button small quiet" href="#/locks/leases" aria-label="Close" title="Close">${icon('cross')}</a>
            </div>
            ${whenRead(this.#lease, 'The lease could not be read', (lease) => lease ? this.#facts(lease)
                : empty('clock', 'No such lease', 'It has expired or was revoked, or it belongs to another principal.'))}`;
    }

    /** @param {LeaseWithKeys} lease */
    #facts(lease) {
        const keys = lease.keys.map(({ key, key64 }) => fromJson(key, key64));
        const others = lease.attached - keys.length;
        const search = this.#locks.show(others, (scope) =>
            others > 0 ? new Remote(() => findLocks(lease.id, scope.signal), scope) : undefined);
        const locks = search?.error ? [] : search?.value ?? [];
        // With several pages of keys, the number of locks is not known.
        const whole = lease.next === undefined && this.#pages.start === undefined;
        const summary = [
            count(keys.length, 'key'),
            whole && others > 0 && count(others, 'lock or election', 'locks or elections'),
            whole && (search?.value || search?.error) && locks.length < others
                && `of which the console cannot name ${number(others - locks.length)}`,
        ];
        return html`
            <dl class="facts card-body">
                <div><dt>TTL</dt><dd>${timeToLive(lease.ttl)}</dd></div>
                <div><dt>Keys and locks</dt><dd>${number(lease.attached)}</dd></div>
                <div><dt>Origin</dt><dd>${originOf(lease)}</dd></div>
                <div><dt>Expires in</dt><dd>${expiry(lease, lease.readAt)}</dd></div>
            </dl>
            ${keys.length + locks.length === 0 ? nothing : html`
                <ul class="rows">${locks.map((lock) => html`
                    <li><a href=${lockLink(lock)} title=${KINDS[lock.kind].noun}
                        >${icon(KINDS[lock.kind].icon)}<span class="mono">${name(lock.name)}</span></a></li>`)}
                    ${repeat(keys, String, (key) => html`
                    <li><a href=${linkToKey(key)}>${icon('file')}<span class="mono">${name(key)}</span></a></li>`)}
                </ul>`}
            ${this.#pages.view(summary.filter(Boolean).join(', '), lease.next)}`;
    }
}

/**
 * A search is text, so it ends before the first byte of the name that is not UTF-8.
 *
 * @param {import('./lease-locks.js').LeasedLock} lock
 */
function lockLink(lock) {
    const [start] = toPieces(lock.name);
    return listLink(lock.kind, typeof start === 'string' ? start : '');
}

/** @param {Lease} lease */
function originOf({ anonymous }) {
    return anonymous ? 'TTL of a key or lock' : 'Granted';
}

/**
 * @param {Lease} lease
 * @param {number} readAt
 */
function expiry({ ending, expiresInMs }, readAt) {
    return ending ? html`<span class="badge warn">ending</span>` : remaining(expiresInMs, readAt);
}
