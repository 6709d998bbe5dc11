// The page Locks and leases: #/locks?q=SEARCH&in=POSITION, #/locks/elections and #/locks/leases?lease=ID.
import { fromArray, fromText, toPieces } from '../core/bytes.js';
import { find, html, live, nothing, render } from '../core/html.js';
import { Slot, unconfirmed } from '../core/remote.js';
import { connection, grantedPrefixes, identity, may } from '../core/session.js';
import { icon } from '../parts/icons.js';
import { missingRight } from '../parts/states.js';
import { unconfirmedBanner } from '../parts/store.js';
import { plainText } from '../parts/text.js';
import { listLink } from './cells.js';
import { EtcdQueues } from './etcd-queues.js';
import { Leases, OneLease } from './leases.js';
import { Queues } from './queues.js';

const READ_EVERY_MS = 1000;
const SEARCH_EVERY_MS = 3000;
const DRAW_EVERY_MS = 250;
const TABS = /** @type {const} */ ([['locks', 'Locks'], ['elections', 'Client elections'], ['leases', 'Leases']]);

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {import('../core/router.js').Route} Route */

/**
 * @param {HTMLElement} root
 * @param {import('../core/router.js').PageContext} context
 */
export function mount(root, { route, signal }) {
    const page = new LocksPage(root, route, signal);
    return { update: (/** @type {Route} */ next) => page.go(next) };
}

class LocksPage {
    #search = '';
    /** The position of the chosen prefix among those of the token. */
    #chosen = 0;
    /** @type {Slot<Queues | Leases>} */
    #list;
    /** @type {Slot<OneLease>} */
    #lease;
    /** @type {Slot<EtcdQueues>} */
    #etcd;
    #root;
    #route;

    /**
     * @param {HTMLElement} root
     * @param {Route} route
     * @param {AbortSignal} signal
     */
    constructor(root, route, signal) {
        const scope = { signal, draw: () => signal.aborted || this.#draw() };
        this.#root = root;
        this.#route = route;
        this.#readSearch();
        this.#list = new Slot(scope);
        this.#lease = new Slot(scope);
        this.#etcd = new Slot(scope);
        unconfirmed.onChange(scope.draw, signal);
        connection.onChange(scope.draw, signal);
        identity.onChange(scope.draw, signal);
        whileShown(() => [this.#list, this.#lease].forEach(({ content }) => content?.refresh()), READ_EVERY_MS, signal);
        whileShown(() => this.#etcd.content?.refresh(), SEARCH_EVERY_MS, signal);
        whileShown(scope.draw, DRAW_EVERY_MS, signal);
        this.#draw();
    }

    /** @param {Route} route */
    go(route) {
        this.#route = route;
        this.#readSearch();
        this.#draw();
        if (this.#lease.content) {
            find(this.#root, '.lease h2', HTMLElement).focus();
        }
    }

    get #tab() {
        return (TABS.find(([path]) => path === this.#route.path) ?? TABS[0])[0];
    }

    #readSearch() {
        this.#search = this.#route.query.get('q') ?? '';
        this.#chosen = Number(this.#route.query.get('in')) || 0;
    }

    /**
     * The URL has the search, so that a reload keeps it.
     *
     * @param {string} search
     * @param {number} chosen
     */
    #setSearch(search, chosen) {
        this.#search = search;
        this.#chosen = chosen;
        history.replaceState(history.state, '', listLink(this.#tab, search, chosen));
        this.#draw();
    }

    #draw() {
        const tab = this.#tab;
        const granted = [...new Set(grantedPrefixes('lock').map(fromArray))].sort();
        const { base, prefix } = searched(granted, this.#chosen, fromText(this.#search));
        const id = this.#route.query.get('lease');
        const { principal } = identity.value;
        const lease = this.#lease.show([id, principal, may('admin')], (scope) => id ? new OneLease(id, scope) : undefined);
        const list = this.#list.show([tab, base, prefix, principal, may('admin')], (scope) => tab === 'leases'
            ? may('admin') ? new Leases(scope) : undefined
            : base === undefined ? undefined : new Queues(tab, prefix, scope));
        const etcd = this.#etcd.show([tab, prefix, principal], (scope) => tab === 'leases' ? undefined : new EtcdQueues(tab, prefix, scope));
        render(html`
            <div class="page-header">
                <h1>Locks and leases</h1>
                <nav class="segmented" aria-label="Lists">${TABS.map(([path, title]) => html`
                    <a href=${listLink(path, this.#search, this.#chosen)}
                        aria-current=${path === tab ? 'true' : nothing}>${title}</a>`)}
                </nav>
            </div>
            ${unconfirmedBanner()}
            ${lease ? html`<section class="card live lease" aria-label="Lease">${lease.view()}</section>` : nothing}
            <section class="card">
                ${etcd ? this.#filter(base ? granted : [], base) : nothing}
                <div class="live">${list?.view(etcd) ?? missingRight(tab === 'leases' ? 'admin' : 'lock', etcd ? `list the ${tab} of the HTTP API` : 'list leases')}</div>
            </section>
            ${!etcd || etcd.isEmpty ? nothing : html`
                <section class="card etcd" aria-labelledby="etcd-title">
                    <div class="card-header"><h2 id="etcd-title">${tab === 'locks' ? 'Locks' : 'Elections'} of etcd's clients</h2></div>
                    <div class="live">${etcd.view()}</div>
                </section>`}`, this.#root);
    }

    /**
     * @param {Bytes[]} granted empty if the token may see all names
     * @param {Bytes | undefined} base the one that is searched
     */
    #filter(granted, base) {
        const choose = (/** @type {Event} */ { target }) =>
            this.#setSearch('', /** @type {HTMLSelectElement} */ (target).selectedIndex);
        const search = (/** @type {Event} */ { target }) =>
            this.#setSearch(/** @type {HTMLInputElement} */ (target).value, this.#chosen);
        return html`
            <div class="card-header filter">
                ${granted.length === 0 ? nothing : html`
                    <select class="input mono" aria-label="Prefix that your token may see" @change=${choose}>${granted.map((prefix) => html`
                        <option .selected=${live(prefix === base)}>${plainText(toPieces(prefix).map((piece) => typeof piece === 'string' ? piece : '\ufffd').join(''))}</option>`)}
                    </select>`}
                <div class="search">
                    ${icon('search')}
                    <input class="input" type="search" aria-label="Search by prefix" placeholder="Search by prefix" autocomplete="off"
                        autocapitalize="off" spellcheck="false" .value=${live(this.#search)} @input=${search}>
                </div>
            </div>`;
    }
}

/**
 * A search that starts like one of the token's prefixes is the start of a whole name.
 * Any other continues the chosen prefix.
 *
 * @param {Bytes[]} granted the token's prefixes, sorted
 * @param {number} chosen
 * @param {Bytes} typed
 * @returns {{base: Bytes | undefined, prefix: Bytes}} the granted prefix, if there is one,
 * and the start of the names to list
 */
function searched(granted, chosen, typed) {
    const base = granted.includes('') ? '' : granted.at(chosen) ?? granted.at(0);
    if (base === undefined) {
        return { base, prefix: typed };
    }
    const covering = [base, ...granted].find((prefix) => typed.startsWith(prefix));
    return covering !== undefined ? { base: covering, prefix: typed }
        : { base, prefix: base.startsWith(typed) ? base : base + typed };
}

/**
 * @param {() => void} action
 * @param {number} everyMs
 * @param {AbortSignal} signal
 */
function whileShown(action, everyMs, signal) {
    const timer = setInterval(() => document.hidden || connection.value !== 'ready' || action(), everyMs);
    signal.addEventListener('abort', () => clearInterval(timer));
}
