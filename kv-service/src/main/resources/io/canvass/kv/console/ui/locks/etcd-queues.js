// The table of the locks or elections of etcd's clients.
import { toArray } from '../core/bytes.js';
import { count, number } from '../core/format.js';
import { html, nothing, repeat } from '../core/html.js';
import { Remote } from '../core/remote.js';
import { may } from '../core/session.js';
import { link, linkToKey } from '../keys/address.js';
import { name, Pages, whenRead } from '../parts/store.js';
import { holderMark, KINDS, leaseLink } from './cells.js';
import { findQueues } from './etcd-search.js';

const SHOWN_PLACES = 11;
const SHOWN_VALUE_BYTES = 200;

export class EtcdQueues {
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
        this.#pages = new Pages(() => this.refresh(), { id: `etcd ${kind} ${prefix}`, signal: scope.signal });
        this.#page = new Remote(() => findQueues(kind, prefix, this.#pages.start, scope.signal), scope);
    }

    refresh() {
        this.#page.refresh();
    }

    /** Whether all keys with the prefix were searched, and none belongs to a queue. */
    get isEmpty() {
        const { value, error } = this.#page;
        return !error && value?.queues.length === 0 && (value.next ?? this.#pages.start) === undefined && may('read', toArray(this.#prefix));
    }

    view() {
        const { noun, holder } = KINDS[this.#kind];
        return whenRead(this.#page, 'The keys could not be searched', ({ queues, next }) => html`
            ${queues.length === 0 ? nothing : html`
                <div class="table-scroll" tabindex="0" role="region" aria-label="etcd ${this.#kind}">
                    <table class="table queues">
                        <thead><tr>
                            <th>Name</th><th>${holder} and queue</th><th class="numeric">Created at revision</th><th class="numeric">Lease</th>
                            <th class="numeric">State</th>
                        </tr></thead>
                        ${repeat(queues, (queue) => queue.name, (queue) => this.#rows(queue))}
                    </table>
                </div>`}
            ${this.#pages.view([
                count(queues.length, noun),
                next === undefined ? '' : ' so far',
                may('read', toArray(this.#prefix)) ? '' : ' among the keys that your token may read',
                next === undefined ? '' : '. Go to the next page, or type a prefix, to search further keys',
            ].join(''), next)}`);
    }

    /** @param {import('./etcd-search.js').Queue} queue */
    #rows({ name: queueName, places, cut }) {
        const folder = `${queueName}/`;
        const rows = (cut ? [] : places.slice(0, SHOWN_PLACES)).map(({ key, value, lease, createRevision }, index) => html`
            <td><div class="owner">
                ${index === 0 ? holderMark(this.#kind) : html`<span class="place badge">${index}</span>`}
                <a href=${linkToKey(key)}>${name(this.#kind === 'elections' && value && value.length <= SHOWN_VALUE_BYTES ? value : key)}</a>
            </div></td>
            <td class="numeric" data-label="Revision">${createRevision}</td>
            <td class="numeric" data-label="Lease">${lease ? leaseLink(lease) : 'None'}</td>
            <td class="numeric">${index > 0 ? 'waiting' : this.#kind === 'locks' ? 'holding' : 'leading'}</td>`);
        if (rows.length < places.length) {
            const label = cut ? 'The queue is too long to order. Show its keys' : `Show all ${number(places.length)} keys`;
            rows.push(html`<td colspan="4"><a href=${link({ folder })}>${label}</a></td>`);
        }
        return html`
            <tbody>
                <tr><th scope="rowgroup" rowspan=${rows.length} class="mono">${name(queueName)}</th>${rows[0]}</tr>
                ${rows.slice(1).map((cells) => html`<tr class="waiter">${cells}</tr>`)}
            </tbody>`;
    }
}
