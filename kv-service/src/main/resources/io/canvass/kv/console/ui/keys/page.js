// The page Keys: a list on one side, and a key, a new key or the recent changes on the other.
import { fromArray, fromText, toArray } from '../core/bytes.js';
import { find, html, keyed, nothing, render } from '../core/html.js';
import { poll } from '../core/poll.js';
import { Slot, unconfirmed } from '../core/remote.js';
import { isReserved, RESERVED } from '../core/reserved.js';
import { connection, grantedPrefixes, identity, may, mayUseKey, mayUseSomeKey } from '../core/session.js';
import { icon } from '../parts/icons.js';
import { banner, errorBanner, missingRight } from '../parts/states.js';
import { name, unconfirmedBanner } from '../parts/store.js';
import { link, linkToKey, parse } from './address.js';
import { recentChanges } from './changes.js';
import { deletionBanners, failedDeletions } from './deletion.js';
import { closeLink, Detail } from './detail.js';
import { drafts } from './drafts.js';
import { Editor, newDraft } from './editor.js';
import { Instances } from './instances.js';
import { Listing } from './listing.js';
import { Pushes } from './pushes.js';
import { MAX_SHORT_KEY_BYTES } from './store.js';
import { Watch } from './watch.js';

const UNWATCHED_EVERY_MS = 2000;
const RESERVED_NOTE = html`
    <p class="hint reserved">The prefix <span class="mono">${RESERVED}</span> is reserved for the records of pushes,
        their proposals and the reports of applications, so the console offers no changes here.</p>`;

/** @typedef {import('./address.js').Address} Address */

/**
 * @param {HTMLElement} root
 * @param {import('../core/router.js').PageContext} context
 */
export function mount(root, { route, signal }) {
    const page = new KeysPage(root, parse(route), signal);
    return { update: (/** @type {import('../core/router.js').Route} */ next) => page.go(parse(next)) };
}

/** Opens the prefix that covers all that the token may read, or else the list of its prefixes. */
export function firstLink() {
    const [first = '', ...others] = grantedPrefixes('read').map(fromArray).sort();
    return link({ folder: others.every((prefix) => prefix.startsWith(first)) ? first : '' });
}

class KeysPage {
    #paused = false;
    /** @type {Slot<Listing>} */
    #listing;
    /** @type {Slot<Detail>} */
    #detail;
    /** @type {Slot<Editor>} */
    #newKey;
    /** @type {Slot<Instances>} */
    #instances;
    /** @type {Slot<Pushes>} */
    #pushes;
    /** @type {Slot<Watch>} */
    #watch;
    #root;
    #address;

    /**
     * @param {HTMLElement} root
     * @param {Address} address
     * @param {AbortSignal} signal
     */
    constructor(root, address, signal) {
        const scope = { signal, draw: () => signal.aborted || this.#draw() };
        this.#root = root;
        this.#address = address;
        this.#listing = new Slot(scope);
        this.#detail = new Slot(scope);
        this.#newKey = new Slot(scope);
        this.#instances = new Slot(scope);
        this.#pushes = new Slot(scope);
        this.#watch = new Slot(scope);
        connection.onChange(scope.draw, signal);
        unconfirmed.onChange(scope.draw, signal);
        failedDeletions.onChange(() => this.#refresh(), signal);
        identity.onChange(() => this.#refresh(), signal);
        this.#draw();
        this.#searchField().value = address.search ?? '';
        // A token for one key can watch no prefix.
        poll(async () => {
            if (!this.#paused && !this.#watch.content) {
                this.#detail.content?.refresh();
            }
        }, { everyMs: UNWATCHED_EVERY_MS, signal, onError: reportError });
    }

    /**
     * Moves the focus to what has opened, because the link that had it may be gone or far away.
     *
     * @param {Address} address
     */
    go(address) {
        const from = this.#address;
        const wasCurrent = this.#root.querySelector('.rows [aria-current]');
        this.#address = address;
        this.#draw();
        if (this.#searchField().value !== (address.search ?? '')) {
            this.#searchField().value = address.search ?? '';
        }
        if (this.#newKey.content && (from.view !== 'new' || from.key)) {
            this.#focus('.editor [name=key]');
        } else if (address.key && (address.key !== from.key || address.revision !== from.revision)) {
            this.#focus('.detail h2');
        } else if (!address.key && wasCurrent instanceof HTMLElement && wasCurrent.isConnected) {
            wasCurrent.focus();
        } else if (!this.#root.contains(document.activeElement)) {
            this.#focus('.listing');
        }
    }

    #refresh() {
        this.#listing.content?.refresh();
        this.#detail.content?.refresh();
        this.#draw();
    }

    /** @param {string} selector */
    #focus(selector) {
        this.#draw();
        find(this.#root, selector, HTMLElement).focus();
    }

    #searchField() {
        return find(this.#root, '[type=search]', HTMLInputElement);
    }

    get #creating() {
        const { folder, key, view } = this.#address;
        return view === 'new' && !key && !isReserved(folder);
    }

    /** Keeps the parts that still fit the address and the token, and replaces the others. */
    #updateParts() {
        const { folder, search, key } = this.#address;
        const typed = fromText(search ?? '');
        const range = typed ? { prefix: typed.startsWith(folder) ? typed : folder + typed }
            : { prefix: folder, separator: '/' };
        const creating = this.#creating;
        const watched = this.#paused ? undefined : [folder, range.prefix, key]
            .map((prefix) => prefix?.slice(0, MAX_SHORT_KEY_BYTES))
            .find((prefix) => prefix !== undefined && may('read', toArray(prefix)));
        const host = {
            changed: () => this.#refresh(),
            focus: (/** @type {string} */ selector) => this.#focus(selector),
            sign: () => key && this.#instances.content?.sign(key),
        };
        const { principal } = identity.value;
        this.#listing.show([range, principal, may('read', toArray(range.prefix))], (scope) => new Listing(range, scope));
        this.#detail.show([key, principal, key && mayUseKey('read', toArray(key))], (scope) => key ? new Detail(key, scope, host) : undefined);
        this.#instances.show([key ?? folder, !key, identity.value, creating], (scope) =>
            creating ? undefined : new Instances(key ?? folder, scope, () => this.#paused));
        this.#pushes.show([folder, !key, identity.value, creating], (scope) =>
            key || creating ? undefined : new Pushes(folder, scope, () => this.#paused));
        this.#watch.show([watched, principal], ({ signal }) => watched === undefined ? undefined : new Watch(watched, host.changed, signal));
        // A draft still opens after the right was withdrawn, so that its text can be copied or discarded.
        const editing = creating && (mayUseSomeKey('write', folder) || drafts.get('')?.folder === folder);
        this.#newKey.show([editing, folder, principal], (scope) =>
            !editing ? undefined : new Editor(newDraft(folder), scope, {
            refused: host.changed,
            closed: (saved) => {
                this.#refresh();
                if (!scope.signal.aborted) {
                    location.replace(link({ folder, search, key: saved }));
                }
            },
        }));
    }

    #draw() {
        this.#updateParts();
        const address = this.#address;
        const { folder, search } = address;
        const reserved = isReserved(address.key ?? folder) || isReserved(folder);
        const refusal = this.#watch.content?.refusal;
        render(html`
            <div class="page-header">
                <h1>Keys</h1>
                <div class="row">
                    ${may('read') ? this.#liveControl() : nothing}
                    ${mayUseSomeKey('write', folder) && !reserved ? html`
                        <a class="button primary" href=${link({ folder, search, view: 'new' })}
                            >${icon('plus')}New key</a>` : nothing}
                </div>
            </div>
            ${unconfirmedBanner()}
            ${deletionBanners()}
            ${refusal ? errorBanner('Changes cannot be followed live', refusal) : nothing}
            ${this.#otherDrafts()}
            ${breadcrumbs(folder)}
            ${reserved ? RESERVED_NOTE : nothing}
            <div class="panes ${this.#detail.content || this.#creating ? 'open' : ''}">
                <section class="card listing" aria-label="Keys" tabindex="-1">
                    <div class="search">
                        ${icon('search')}
                        <input class="input" type="search" aria-label="Search by prefix" autocomplete="off" autocapitalize="off" spellcheck="false"
                            placeholder=${folder ? 'Search this folder by prefix' : 'Search by prefix'}
                            @input=${() => location.replace(link({ ...address, search: this.#searchField().value }))}>
                    </div>
                    <div class="live">${this.#listing.content?.view(address)}</div>
                </section>
                <section class="card detail" aria-label="Details" @keydown=${closeOnEscape}>${this.#side()}</section>
            </div>`, this.#root);
    }

    #side() {
        const editor = this.#newKey.content;
        if (!this.#creating) {
            return this.#detail.content?.view(this.#address)
                ?? html`${this.#instances.content?.view()}${this.#pushes.content?.view()}${
                    recentChanges(this.#watch.content, this.#address)}`;
        }
        return html`
            <div class="card-header"><h2>New key</h2>${closeLink(this.#address)}</div>
            ${editor ? keyed(editor, editor.view(undefined)) : missingRight('write', 'create a key in this folder')}`;
    }

    #liveControl() {
        const live = this.#watch.content?.connected && !this.#watch.content.polling && connection.value === 'ready' && !unconfirmed.value;
        const toggle = () => {
            this.#paused = !this.#paused;
            this.#draw();
        };
        return html`
            ${live ? html`<span class="badge ok pulse">Live</span>` : this.#paused ? html`<span class="badge">Paused</span>` : nothing}
            ${this.#watch.content?.polling && connection.value === 'ready' ? html`<span class="badge">Updated every second</span>` : nothing}
            <button class="button" @click=${toggle}>${this.#paused ? 'Resume' : 'Pause'}</button>`;
    }

    #otherDrafts() {
        const { folder, key } = this.#address;
        const others = drafts.all().filter((draft) => draft.key !== (this.#newKey.content ? '' : key));
        return others.length === 0 ? nothing : banner('info', 'Your unsaved changes are kept', html`
            <div class="row">${others.map((draft) => draft.key
                ? html`<a class="mono" href=${linkToKey(draft.key)}>${name(draft.key)}</a>`
                : html`<a href=${link({ folder: draft.folder ?? folder, view: 'new' })}>A new key</a>`)}
            </div>`);
    }
}

/** @param {import('../core/bytes.js').Bytes} folder */
function breadcrumbs(folder) {
    const parts = [...folder.matchAll(/[^/]*\/|[^/]+/g)];
    return html`
        <nav class="breadcrumbs" aria-label="Folders">
            <a href="#/keys/" aria-current=${folder ? nothing : 'location'}>All keys</a>
            ${parts.map(({ 0: part, index }, position) => html`
                ${icon('chevron')}
                <a class="mono" href=${link({ folder: folder.slice(0, index + part.length) })}
                    aria-current=${position === parts.length - 1 ? 'location' : nothing}>${name(part)}</a>`)}
        </nav>`;
}

/** @param {KeyboardEvent} event */
function closeOnEscape(event) {
    const close = /** @type {HTMLElement} */ (event.currentTarget).querySelector('.close');
    if (event.key === 'Escape' && !event.isComposing && !event.defaultPrevented && close instanceof HTMLElement) {
        close.click();
    }
}
