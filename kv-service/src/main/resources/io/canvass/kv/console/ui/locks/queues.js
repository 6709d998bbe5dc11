// Locks or elections: who holds each one, and who waits for it.
import { fromJson, toBase64Url } from '../core/bytes.js';
import { count, number } from '../core/format.js';
import { html, nothing, repeat } from '../core/html.js';
import { read, Remote } from '../core/remote.js';
import { empty } from '../parts/states.js';
import { name, Pages, whenRead } from '../parts/store.js';
import { holderMark, KINDS, leaseLink, remaining } from './cells.js';

const PER_PAGE = 50;
const MAX_WAITERS = 1000;

/** @typedef {{owner?: string, owner64?: string, candidate?: string, candidate64?: string, token: number, lease: string}} Place */
/** @typedef {Place & {name?: string, name64?: string, expiresInMs: number | null, waiters: number, waiting: Place[]}} Queue */

export class Queues {
    /** @type {Set<import('../core/bytes.js').Bytes>} the names whose whole queues are shown */
    #expanded = new Set();
    #pages;
    #page;
    #kind;
    #prefix;

    /**
     * @param {keyof typeof KINDS} kind
     * @param {import('../core/bytes.js').Bytes} prefix
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(kind, prefix, scope) {
        this.#kind = kind;
        this.#prefix = prefix;
        this.#pages = new Pages(() => this.refresh(), { id: `${kind} ${prefix}`, signal: scope.signal });
        this.#page = new Remote(() => this.#read(scope.signal), scope);
    }

    refresh() {
        this.#page.refresh();
    }

    /**
     * @param {AbortSignal} signal
     * @returns {Promise<{queues: Queue[], next: string | undefined, readAt: number}>}
     */
    async #read(signal) {
        const readAt = performance.now();
        const query = { prefix64: toBase64Url(this.#prefix) || undefined, limit: PER_PAGE, cursor: this.#pages.start };
        /** @type {{items: Queue[], next?: string}} */
        const { items, next } = await read(`v1/${this.#kind}`, query, signal);
        if (items.length === 0 && next === undefined && query.cursor !== undefined) {
            this.#pages.leave(query.cursor);
            return this.#read(signal);
        }
        /** @type {(queue: Queue) => Promise<Queue> | Queue} */
        const complete = (queue) => this.#expanded.has(nameOf(queue)) && queue.waiters > queue.waiting.length
            ? read(`v1/${this.#kind}64/${toBase64Url(nameOf(queue))}`, { limit: MAX_WAITERS }, signal) : queue;
        return { queues: await Promise.all(items.map(complete)), next, readAt };
    }

    /** @param {{isEmpty: boolean} | undefined} others the queues of etcd's clients */
    view(others) {
        const kind = KINDS[this.#kind];
        return whenRead(this.#page, `The ${this.#kind} could not be listed`, ({ queues, next, readAt }) => {
            if (queues.length === 0 && this.#pages.start === undefined) {
                if (!others?.isEmpty) {
                    return html`<p class="card-body muted">Clients of the HTTP API have no ${kind.noun}${this.#prefix ? ' with this prefix' : ''}.</p>`;
                }
                return empty(kind.icon, kind.none, this.#prefix ? html`No name starts with <span class="mono">${name(this.#prefix)}</span>.`
                    : `The ${this.#kind} of the HTTP API and of etcd's clients appear here with their queues. Some programs, such as Patroni,
                        use an ordinary key with a lease instead. Find those under Leases.`);
            }
            return html`
                <div class="table-scroll" tabindex="0" role="region" aria-label=${this.#kind}>
                    <table class="table queues">
                        <thead><tr>
                            <th>Name</th><th>${kind.holder} and queue</th><th class="numeric">Fencing token</th><th class="numeric">Lease</th>
                            <th class="numeric">Expires in</th>
                        </tr></thead>
                        ${repeat(queues, nameOf, (queue) => this.#rows(queue, readAt))}
                    </table>
                </div>
                ${this.#pages.view(count(queues.length, kind.noun), next)}`;
        });
    }

    /**
     * @param {Queue} queue
     * @param {number} readAt
     */
    #rows(queue, readAt) {
        const hidden = queue.waiters - queue.waiting.length;
        const expand = () => {
            this.#expanded.add(nameOf(queue));
            this.refresh();
        };
        return html`
            <tbody>
                <tr>
                    <th scope="rowgroup" rowspan=${1 + queue.waiting.length + Math.sign(hidden)} class="mono">${name(nameOf(queue))}</th>
                    ${cells(queue, holderMark(this.#kind))}
                    <td class="numeric" data-label="Expires in">${remaining(queue.expiresInMs, readAt)}</td>
                </tr>
                ${queue.waiting.map((place, index) => html`
                    <tr class="waiter">${cells(place, html`<span class="place badge">${index + 1}</span>`)}<td class="numeric">waiting</td></tr>`)}
                ${hidden > 0 ? html`
                    <tr class="waiter"><td colspan="4"><button class="button small" @click=${expand}>Show ${number(hidden)} more</button></td></tr>` : nothing}
            </tbody>`;
    }
}

/**
 * @param {Place} place
 * @param {unknown} mark
 */
function cells({ owner, owner64, candidate, candidate64, token, lease }, mark) {
    return html`
        <td><div class="owner">${mark}<span>${name(fromJson(owner ?? candidate, owner64 ?? candidate64))}</span></div></td>
        <td class="numeric" data-label="Token">${token}</td>
        <td class="numeric" data-label="Lease">${leaseLink(lease)}</td>`;
}

/** @param {Queue} queue */
function nameOf(queue) {
    return fromJson(queue.name, queue.name64);
}
