// One key: its value, its history, and the actions on it.
import { toArray } from '../core/bytes.js';
import { number } from '../core/format.js';
import { html, keyed, nothing } from '../core/html.js';
import { Remote, Slot } from '../core/remote.js';
import { isReserved } from '../core/reserved.js';
import { mayUseKey } from '../core/session.js';
import { icon } from '../parts/icons.js';
import { banner, empty, missingRight } from '../parts/states.js';
import { name, whenRead } from '../parts/store.js';
import { link } from './address.js';
import { authorOf, timeOf } from './author.js';
import { askToDelete } from './deletion.js';
import { drafts } from './drafts.js';
import { draftOf, Editor } from './editor.js';
import { History } from './history.js';
import { Restore } from './restore.js';
import * as store from './store.js';
import { problemText, syntaxProblem } from './syntax.js';
import { ValueView } from './value.js';

/** @typedef {import('./address.js').Address} Address */
/** @typedef {import('../core/remote.js').Scope} Scope */
/** @typedef {{changed: () => void, focus: (selector: string) => void, sign: () => unknown}} Host the page around it */

export class Detail {
    /** @type {Editor | undefined} */
    #editor;
    /** @type {Slot<History>} */
    #history;
    /** @type {Slot<Remote<store.Entry>>} */
    #past;
    /** @type {Remote<store.Entry | null>} null without the right to read it */
    #entry;
    /** @type {Slot<Remote<store.Authorship>>} */
    #author;
    /** @type {Slot<Remote<import('./syntax.js').Problem | undefined>>} */
    #problem;
    #clusterChanged = false;
    #value;
    #key;
    #scope;
    #host;

    /**
     * @param {import('../core/bytes.js').Bytes} key
     * @param {Scope} scope
     * @param {Host} host
     */
    constructor(key, scope, host) {
        this.#key = key;
        this.#scope = scope;
        this.#host = host;
        this.#history = new Slot(scope);
        this.#past = new Slot(scope);
        this.#author = new Slot(scope);
        this.#problem = new Slot(scope);
        this.#value = new ValueView(key, scope.draw);
        this.#entry = new Remote(async (last) => {
            const entry = this.#may('read') ? await store.get(key, last ?? undefined, scope.signal) : null;
            if (last && entry && store.isOtherCluster(last, entry)) {
                this.#clusterChanged = true;
            } else if (last && entry !== last) {
                this.#history.content?.refresh();
            }
            return entry;
        }, scope);
        const draft = drafts.get(key);
        this.#editor = draft && this.#editorOf(draft);
    }

    refresh() {
        this.#entry.refresh();
    }

    /** @param {Address} address */
    view(address) {
        const entry = this.#entry.value ?? undefined;
        const editable = entry?.revision && !this.#editor && this.#may('write') && !address.revision;
        return html`
            <div class="card-header">
                <h2 class="mono" tabindex="-1">${name(this.#key)}</h2>
                <div class="row">
                    ${this.#may('read') && !this.#may('write') ? html`<span class="badge">Read only</span>` : nothing}
                    ${editable ? html`
                        <button class="button small edit" @click=${() => this.#edit(entry)}>${icon('edit')}Edit</button>
                        <button class="button small" @click=${() => this.#delete(entry)}>${icon('trash')}Delete</button>` : nothing}
                </div>
                ${closeLink(address)}
            </div>
            ${this.#editor ? keyed(this.#editor, this.#editor.view(entry))
                : !this.#may('read') ? missingRight('read', 'see this key')
                : html`<div class="live">${whenRead(this.#entry, 'The key could not be read', (found) => found && this.#body(found, address))}</div>`}`;
    }

    /**
     * @param {store.Entry} entry
     * @param {Address} address
     */
    #body(entry, address) {
        const here = { ...address, view: undefined, revision: undefined };
        const history = this.#history.show([address.view, entry.clusterId], (scope) =>
            address.view === 'history' ? new History(this.#key, scope) : undefined);
        const { revision } = address;
        const past = this.#past.show([revision, entry.clusterId], (scope) =>
            revision ? new Remote(() => store.getVersion(this.#key, revision, scope.signal), scope) : undefined);
        return html`
            <nav class="tabs" aria-label="Views of the key">
                <a href=${link(here)} aria-current=${history ? nothing : 'true'}>Value</a>
                ${store.isLong(this.#key) ? nothing
                    : html`<a href=${link({ ...here, view: 'history' })} aria-current=${history ? 'true' : nothing}>History</a>`}
            </nav>
            ${this.#clusterChanged ? html`<div class="card-body">${banner('warn',
                'The cluster was restored or replaced',
                'This page now shows its current data. Versions that you saw before may be lost.')}</div>` : nothing}
            ${history ? history.view({
                linkTo: (old) => link({ ...here, revision: old }),
                onVersion: (old) => this.#restoreButton(old, entry, here),
                onDifference: (from, to) => this.#restoreNowButton(from, to, entry, here),
            })
                : past ? whenRead(past, 'This version could not be read', (old) => this.#version(old, html`
                    ${banner('info', `This is the version of revision ${old.revision}`, html`
                        <div class="row">${this.#restoreButton(old, entry, here)}<a href=${link(here)}>Show the current value</a></div>`)}`))
                : entry.revision ? this.#version(entry, this.#host.sign()) : this.#missing(entry, here)}`;
    }

    /**
     * @param {{revision: number, version?: number}} old
     * @param {store.Entry} current
     * @param {Address} here the address of the current value
     */
    #restoreButton({ revision, version }, current, here) {
        return !version || revision === current.revision || !this.#may('write') ? nothing : html`
            <button class="button small" aria-label="Restore revision ${revision}"
                @click=${() => this.#restore(revision, here).ask()}>Restore…</button>`;
    }

    /**
     * The page already shows the difference to the current value, so this button asks nothing.
     *
     * @param {store.Entry} old
     * @param {store.Entry} compared
     * @param {store.Entry} current
     * @param {Address} here
     */
    #restoreNowButton(old, compared, current, here) {
        const isCurrent = current.revision ? store.isSameVersion(compared, current) : !compared.version;
        return !old.version || !isCurrent || !this.#may('write') ? nothing : html`
            <button class="button small primary"
                @click=${() => this.#restore(old.revision, here).now({ old, current })}>
                Restore revision ${old.revision} now</button>`;
    }

    /**
     * @param {number} revision
     * @param {Address} here
     */
    #restore(revision, here) {
        return new Restore(this.#key, revision, () => {
            this.#host.changed();
            if (!this.#scope.signal.aborted) {
                location.assign(link(here));
                this.#host.focus('.detail h2');
            }
        });
    }

    /**
     * @param {store.Entry} entry
     * @param {unknown} notice
     */
    #version({ value, revision, createRevision = 0, version = 0, lease, clusterId, author, time }, notice) {
        const by = time ? { author, time } : this.#author.show([revision, clusterId], (scope) =>
            new Remote(() => store.authorship(this.#key, revision, scope.signal), scope))?.value;
        const problem = this.#problem.show([revision, clusterId], (scope) =>
            version ? new Remote(() => syntaxProblem(this.#key, value), scope) : undefined)?.value;
        return html`
            <div class="card-body stack">
                ${notice}
                ${version ? this.#value.view(value) : html`<p class="value-text muted">The key was deleted.</p>`}
                ${problem ? banner(problem.verdict === 'error' ? 'warn' : 'info', problemText(problem)) : nothing}
                <dl class="facts" ?hidden=${!version}>
                    <div><dt>Revision</dt><dd>${revision}</dd></div>
                    <div><dt>Version</dt><dd>${number(version)}</dd></div>
                    <div><dt>Created at revision</dt><dd>${createRevision}</dd></div>
                    ${lease ? html`<div><dt>Lease</dt>
                        <dd><a class="mono" href="#/locks/leases?lease=${lease}">${lease}</a></dd></div>` : nothing}
                    <div><dt>Author</dt><dd>${by && authorOf(by)}</dd></div>
                    <div><dt>Time</dt><dd>${by && timeOf(by)}</dd></div>
                </dl>
            </div>`;
    }

    /**
     * @param {store.Entry} entry
     * @param {Address} here
     */
    #missing(entry, here) {
        return empty('file', 'This key does not exist', html`
            ${this.#host.sign()}
            <p ?hidden=${store.isLong(this.#key) || isReserved(this.#key)}>If it was deleted recently,
                it can be restored from <a href=${link({ ...here, view: 'history' })}>its earlier versions</a>.</p>
            ${this.#may('write') ? html`<button class="button edit" @click=${() => this.#edit(entry)}>${icon('plus')}Create it</button>` : nothing}`);
    }

    /** @param {'read' | 'write'} right */
    #may(right) {
        return mayUseKey(right, toArray(this.#key))
            && (right === 'read' || !(store.isLong(this.#key) || isReserved(this.#key)));
    }

    /** @param {store.Entry} entry */
    #edit(entry) {
        this.#editor = this.#editorOf(draftOf(this.#key, entry));
        this.#host.focus('.editor :is(code-field, [type=file])');
    }

    /** @param {import('./drafts.js').Draft} draft */
    #editorOf(draft) {
        return new Editor(draft, this.#scope, {
            refused: () => this.refresh(),
            closed: (saved) => {
                this.#editor = undefined;
                if (saved !== undefined) {
                    // The old value must not be shown, or edited, as if the save had not happened.
                    this.#entry.value = undefined;
                    this.#history.content?.refresh();
                    this.#host.changed();
                }
                if (!this.#scope.signal.aborted) {
                    this.#host.focus('.detail h2');
                }
            },
        });
    }

    /** @param {store.Entry} entry */
    async #delete(entry) {
        if (await askToDelete(this.#key, entry)) {
            this.#host.changed();
            if (!this.#scope.signal.aborted) {
                this.#host.focus('.detail h2');
            }
        }
    }
}

/** @param {Address} address */
export function closeLink({ folder, search }) {
    return html`<a class="button small quiet close" href=${link({ folder, search })} aria-label="Close" title="Close">${icon('cross')}</a>`;
}
