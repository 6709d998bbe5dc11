// Creates or edits one key. Every save has a condition, so it cannot overwrite a change that the user has not seen.
import { ApiError } from '../core/api.js';
import { fromArray, toArray } from '../core/bytes.js';
import { bytes, number } from '../core/format.js';
import { find, guard, html, keyed, nothing } from '../core/html.js';
import { Remote, Slot } from '../core/remote.js';
import { connection, identity, mayUseKey } from '../core/session.js';
import { confirm } from '../parts/confirm.js';
import { icon } from '../parts/icons.js';
import { banner, errorBanner } from '../parts/states.js';
import { name } from '../parts/store.js';
import { text } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import { authorOf, timeOf } from './author.js';
import { CodeField } from './code-field.js';
import { difference, merge } from './diff.js';
import { drafts } from './drafts.js';
import { review } from './review.js';
import * as store from './store.js';
import { problemText, syntaxProblem } from './syntax.js';
import { asEscapedText, asLine, asPlainText, toBytes } from './typing.js';
import { ValueView } from './value.js';

const MAX_KEY_BYTES = 1024;
// The highest setting of kv.value.max-size. The node checks its own.
const MAX_FILE_BYTES = 8 * 1024 * 1024;
const MAX_ESCAPED_BYTES = 64 * 1024;
// A longer text is checked only when it is saved, because each check sends it to the node.
const MAX_CHARS_CHECKED_LIVE = 256 * 1024;
const COMPARE_AFTER_MS = 250;
const ESCAPES = html`Write a byte as <code>\\xFF</code>, a carriage return as <code>\\r</code> and a backslash as <code>\\\\</code>.`;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {import('./drafts.js').Draft} Draft */

/**
 * @param {Bytes} key
 * @param {store.Entry} entry
 * @returns {Draft}
 */
export function draftOf(key, { value, revision, clusterId, lease }) {
    const typed = asPlainText(value) ?? (value.length <= MAX_ESCAPED_BYTES ? asEscapedText(value) : undefined);
    return { principal: identity.value.principal, key, typed, revision, clusterId, lease };
}

/**
 * The tab has one draft of a new key. If it was begun in another folder, it moves to this one and keeps its value.
 *
 * @param {Bytes} folder
 * @returns {Draft}
 */
export function newDraft(folder) {
    const kept = drafts.get('');
    // A save with an unknown outcome must be repeated for the same key.
    if (kept && (kept.folder === folder || kept.unsure)) {
        return kept;
    }
    const start = asLine(folder);
    const draft = {
        principal: identity.value.principal, key: '', folder, revision: 0, clusterId: '',
        name: { ...start, text: start.text + (kept?.name?.text.split('/').at(-1) ?? '') },
        typed: kept?.typed ?? { text: '' },
        file: kept?.file,
    };
    if (kept) {
        drafts.keep(draft);
    }
    return draft;
}

export class Editor {
    /** @type {unknown} */
    #error;
    #saving = false;
    /** Counts the pauses in typing. Comparing a large value takes too long to do it for each keystroke. */
    #pauses = 0;
    #pauseTimer = 0;
    /** The text is locked during the check before a save, so that nothing is typed that the save would lose. */
    #checking = false;
    /** Counts the merges, each of which replaces the field. */
    #merges = 0;
    /** @type {Remote<import('./syntax.js').Problem | undefined>} as of the last pause */
    #problem;
    /** @type {Slot<Remote<store.Authorship>>} */
    #changedBy;
    /** @type {store.Entry | undefined} the version that the text started from, if this page has seen it */
    #base;
    /** @type {Slot<Remote<store.Entry>>} that version from the history, as after a reload */
    #storedBase;
    /** @type {store.Entry | undefined} the key that a new key's name turned out to belong to */
    #taken;
    #theirs;
    #draft;
    #scope;
    #events;

    /**
     * @param {Draft} draft
     * @param {import('../core/remote.js').Scope} scope
     * @param {{closed: (saved?: Bytes) => void, refused: () => void}} events
     */
    constructor(draft, scope, events) {
        this.#draft = draft;
        this.#scope = scope;
        this.#events = events;
        this.#theirs = new ValueView(draft.key, scope.draw);
        this.#changedBy = new Slot(scope);
        this.#storedBase = new Slot(scope);
        this.#problem = new Remote(() => this.#check(), scope);
    }

    /** @param {store.Entry | undefined} latest the key as it is now */
    view(latest = this.#taken) {
        const draft = this.#draft;
        const conflict = this.#conflictWith(latest);
        this.#findBase(latest, conflict);
        const submit = (/** @type {Event} */ event) => {
            event.preventDefault();
            const form = /** @type {HTMLElement} */ (event.currentTarget);
            void this.#submit(latest, conflict)
                .then(() => form.querySelector('.banner')?.scrollIntoView({ block: 'nearest' }));
        };
        const action = conflict ? conflict.revision ? `Replace revision ${conflict.revision}…` : 'Create it again…'
            : draft.unsure ? 'Save again' : draft.name ? 'Create' : 'Save';
        return html`
            <form class="editor card-body stack" @submit=${submit}
                @keydown=${(/** @type {KeyboardEvent} */ event) => (event.ctrlKey || event.metaKey)
                    && (event.key === 'Enter' ? submit(event) : event.key === 'f' && search(event))}>
                ${this.#notices(conflict)}
                ${draft.name ? this.#nameField(draft.name) : nothing}
                <div class="sides">
                    <div class="stack">${this.#valueField(conflict)}</div>
                    ${conflict?.revision ? html`
                        <section class="theirs" aria-label="Current value">
                            <h3>Current value, revision ${conflict.revision}</h3>
                            ${this.#theirs.view(conflict.value)}
                        </section>` : nothing}
                </div>
                ${conflict?.revision ? guard([conflict, this.#pauses], () => this.#wouldChange(conflict)) : nothing}
                ${this.#leaseField((conflict ?? draft).lease)}
                <div class="row spread actions">
                    <div class="row">
                        <button class="button ${conflict ? '' : 'primary'}" aria-disabled=${!this.#canSave()}>
                            ${this.#checking ? html`<span class="spinner"></span>` : nothing}
                            ${this.#saving ? html`<span class="spinner"></span>Saving…` : action}</button>
                        <button type="button" class="button" ?disabled=${this.#saving || this.#checking}
                            @click=${() => this.#cancel()}>Cancel</button>
                        ${draft.typed && !draft.file ? html`
                            <button type="button" class="button quiet" @click=${search}>Find</button>` : nothing}
                    </div>
                    <label class="button quiet upload">${icon('file')}Upload a file
                        <input type="file" class="visually-hidden" ?disabled=${this.#saving || this.#checking}
                            @change=${(/** @type {Event} */ event) => this.#upload(event)}>
                    </label>
                </div>
            </form>`;
    }

    /**
     * @param {store.Entry | undefined} latest
     * @param {store.Entry | undefined} conflict
     */
    #findBase(latest, conflict) {
        const { key, revision } = this.#draft;
        this.#base = [latest, this.#base, this.#storedBase.content?.value]
            .find((entry) => entry && store.isSameVersion(entry, this.#draft));
        const missing = !this.#base && conflict?.revision && key && !store.isOtherCluster(conflict, this.#draft) ? revision : 0;
        this.#storedBase.show(missing, (scope) =>
            missing ? new Remote(() => store.getVersion(key, missing, scope.signal), scope) : undefined);
    }

    /** The node checks the name of a new key. */
    #mayWrite() {
        return Boolean(this.#draft.name) || mayUseKey('write', toArray(this.#draft.key));
    }

    #canSave() {
        return !this.#saving && !this.#checking && this.#mayWrite()
            && connection.value === 'ready' && Boolean(this.#draft.typed ?? this.#draft.file);
    }

    /** @param {store.Entry | undefined} latest */
    #conflictWith(latest) {
        const draft = this.#draft;
        // After a lost response, the change may be the user's own. Repeating the save finds that out.
        const mayBeOwn = draft.unsure && draft.attempt !== undefined && latest?.value === this.#valueIfValid();
        const outdated = latest && !latest.confirmed && latest.revision < draft.revision && !store.isOtherCluster(latest, draft);
        return latest && !store.isSameVersion(latest, draft) && !outdated && !mayBeOwn ? latest : undefined;
    }

    /** @param {store.Entry | undefined} conflict */
    #notices(conflict) {
        const refused = store.isConflict(this.#error);
        // After a restore, the current version is not a colleague's change, so it has no author to name
        // and is not merged.
        const restored = conflict ? store.isOtherCluster(conflict, this.#draft) : store.isClusterChanged(this.#error);
        const change = restored ? undefined : conflict;
        const title = restored ? 'The cluster was restored or replaced while you were editing'
            : conflict?.revision === 0 ? 'This key was deleted while you were editing'
            : this.#draft.revision === 0 ? 'This key already exists' : 'This key was changed while you were editing';
        const unsure = this.#draft.unsure && !this.#saving;
        return [
            conflict || refused ? banner('warn', title, html`${this.#author(change)}
                ${restored ? 'The version that you began with may be lost.' : nothing}
                ${unsure ? 'Your text is kept.' : 'Nothing was overwritten, and your text is kept.'}
                ${change && !this.#draft.unsure
                    ? guard([change, this.#pauses, this.#base], () => this.#mergeButton(change)) : nothing}`)
                : nothing,
            this.#mayWrite() ? nothing : banner('warn', 'You may no longer change this key', 'Your text is kept.'),
            unsure ? banner('warn', 'It is not known whether the key was saved', html`
                No confirmation arrived. Saving again is safe: the change is applied at most once.`) : nothing,
            this.#error && !refused ? errorBanner(this.#draft.unsure ? 'The last try failed' : 'The key was not saved', this.#error) : nothing,
            !drafts.isTooLarge(this.#draft) ? nothing : banner('warn', 'This change is too large to survive a reload', 'Save it before you reload.'),
        ];
    }

    /** @param {store.Entry | undefined} conflict */
    #author(conflict) {
        const by = this.#changedBy.show(conflict?.revision, (scope) => conflict
            && new Remote(() => store.authorship(this.#key(), conflict.revision, scope.signal), scope))?.value;
        return !by?.time ? nothing : html`<span class="changed-by">The change was made${
            by.author === undefined ? nothing : html` by <b>${authorOf(by)}</b>`} (${timeOf(by)}).</span>`;
    }

    /** @param {store.Entry} conflict */
    #mergeButton({ value, revision, clusterId, lease }) {
        const merged = () => {
            const mine = this.#draft.file ? undefined : this.#valueIfValid();
            const both = revision && this.#base && mine ? merge(this.#base.value, mine, value) : undefined;
            return both === undefined ? undefined : asPlainText(both);
        };
        const apply = () => {
            const typed = merged();
            if (typed && this.#canSave()) {
                this.#merges++;
                this.#error = undefined;
                this.#change({ typed, revision, clusterId, lease });
            }
        };
        return !merged() ? nothing : html`<div class="row">
            <button type="button" class="button small" @click=${apply}>Merge it into your text</button></div>`;
    }

    /** @param {import('./typing.js').Typed} typed */
    #nameField(typed) {
        return html`
            <label class="field">
                <span>Key</span>
                <input class="input mono" name="key" autocomplete="off" autocapitalize="off" spellcheck="false"
                    ?readonly=${this.#saving || this.#checking}
                    .value=${guard([this], () => typed.text)} @input=${(/** @type {Event} */ event) => {
                        this.#taken = this.#error = undefined;
                        this.#change({ name: { ...typed, text: valueOf(event) }, revision: 0, clusterId: '', lease: undefined });
                    }}>
            </label>
            ${typed.escaped ? html`<p class="hint">${ESCAPES}</p>` : nothing}`;
    }

    /** @param {store.Entry | undefined} conflict */
    #valueField(conflict) {
        const { typed, file } = this.#draft;
        if (file) {
            return html`
                <div class="value-text row spread">
                    <span>${icon('file')} ${text(file.name)} <span class="muted">${bytes(file.value.length)}</span></span>
                    <button type="button" class="button small" ?disabled=${this.#saving || this.#checking}
                        @click=${() => this.#change({ file: undefined })}>Remove file</button>
                </div>`;
        }
        const label = conflict ? 'Your text' : 'Value';
        return !typed ? html`<p class="value-text muted">This value is too large to edit as bytes. Upload a file to replace it.</p>` : html`
            <div class="field">
                <span aria-hidden="true">${label}</span>
                ${keyed(this.#merges, html`<code-field class="mono" .initial=${guard([this], () => typed.text)}
                    .options=${{ label, readOnly: this.#saving || this.#checking,
                        problemLine: this.#problem.value?.line || undefined }}
                    @edit=${(/** @type {Event} */ event) =>
                        this.#change({ typed: { ...typed, text: valueOf(event) } })}></code-field>`)}
            </div>
            ${this.#problemNotice()}
            <p class="hint">
                ${typed.escaped ? html`The value is not plain text. ${ESCAPES}` : nothing}
                ${typed.crlf ? 'Lines are saved with CRLF.' : nothing}
                ${typed.bom ? 'The byte order mark is kept.' : nothing}
            </p>`;
    }

    /** The region is always there, so that a screen reader announces its changes. */
    #problemNotice() {
        const problem = this.#problem.value;
        const show = (/** @type {{target: Element}} */ { target }) =>
            problem && find(target.closest('form') ?? document, 'code-field', CodeField).moveTo(problem);
        return html`
            <div class="syntax warn toned">
                <span role="status">${problem ? html`${icon('warn')} ${problemText(problem)}` : nothing}</span>
                ${problem?.line ? html`
                    <button type="button" class="button small" @click=${show}>Go to line</button>` : nothing}
            </div>`;
    }

    async #check() {
        const { key, name: newKey, typed } = this.#draft;
        const value = typed?.text && typed.text.length <= MAX_CHARS_CHECKED_LIVE ? this.#valueIfValid() : undefined;
        return value === undefined ? undefined : syntaxProblem(newKey?.text ?? key, value);
    }

    /** @param {string | undefined} lease */
    #leaseField(lease) {
        return lease === undefined ? nothing : html`
            <label class="keep-lease">
                <input type="checkbox" .checked=${!this.#draft.detach} ?disabled=${this.#saving}
                    @change=${() => this.#change({ detach: !this.#draft.detach })}>
                <span>Keep lease <code>${lease}</code>, so that the key still expires</span>
            </label>
            ${this.#error instanceof ApiError && this.#error.type === 'lease-not-found' ? html`
                <p class="hint">Only its owner and admins can use a lease. You can save the key without it.</p>` : nothing}`;
    }

    /** @param {store.Entry} conflict */
    #wouldChange(conflict) {
        const mine = this.#valueIfValid();
        return mine === undefined ? nothing : html`<h3>What your text would change</h3>${difference(conflict.value, mine)}`;
    }

    #value() {
        return this.#draft.file?.value ?? toBytes(this.#draft.typed ?? { text: '' });
    }

    #valueIfValid() {
        try {
            return this.#value();
        } catch {
            return undefined;
        }
    }

    #key() {
        const key = this.#draft.name ? toBytes(this.#draft.name) : this.#draft.key;
        if (key.length === 0 || key.length > MAX_KEY_BYTES) {
            throw new RangeError(`A key has 1 to ${number(MAX_KEY_BYTES)} bytes. This one has ${number(key.length)}.`);
        }
        return key;
    }

    /** @param {Partial<Draft>} change */
    #change(change) {
        drafts.keep(Object.assign(this.#draft, { attempt: undefined }, change));
        clearTimeout(this.#pauseTimer);
        this.#pauseTimer = window.setTimeout(() => {
            this.#pauses++;
            this.#problem.refresh();
            this.#scope.draw();
        }, COMPARE_AFTER_MS);
        this.#scope.draw();
    }

    /** @param {Event} event */
    async #upload(event) {
        const input = /** @type {HTMLInputElement} */ (event.target);
        const file = input.files?.[0];
        try {
            if (file && file.size > MAX_FILE_BYTES) {
                throw new RangeError(`${file.name} has ${bytes(file.size)}. No cluster accepts a value above ${bytes(MAX_FILE_BYTES)}.`);
            }
            this.#error = undefined;
            this.#change({ file: file && { name: file.name, value: fromArray(new Uint8Array(await file.arrayBuffer())) } });
        } catch (error) {
            this.#error = error;
            this.#scope.draw();
        }
        input.value = '';
    }

    async #cancel() {
        const body = 'What you typed has not been saved.';
        if (!drafts.get(this.#draft.key) || await confirm({ title: 'Discard your changes?', body, action: 'Discard', tone: 'danger' })) {
            drafts.drop(this.#draft);
            this.#events.closed();
        }
    }

    /**
     * @param {store.Entry | undefined} latest
     * @param {store.Entry | undefined} conflict
     */
    async #submit(latest, conflict) {
        if (!this.#canSave()) {
            return;
        }
        const draft = this.#draft;
        try {
            const write = { key: this.#key(), value: this.#value() };
            const repeated = draft.unsure && draft.attempt !== undefined && !conflict;
            this.#checking = true;
            this.#scope.draw();
            const problem = repeated ? undefined : await syntaxProblem(write.key, write.value);
            this.#checking = false;
            this.#scope.draw();
            if (this.#scope.signal.aborted
                || (!repeated && !await review(draft, { ...write, problem }, { latest, conflict }))) {
                return;
            }
            if (conflict) {
                const { revision, clusterId, lease } = conflict;
                this.#change({ revision, clusterId, lease, unsure: false });
            }
            this.#error = undefined;
            this.#saving = true;
            await this.#save(write.key, write.value);
        } catch (error) {
            this.#error = error;
        }
        this.#saving = false;
        this.#scope.draw();
    }

    /**
     * @param {Bytes} key
     * @param {Bytes} value
     */
    async #save(key, value) {
        const draft = this.#draft;
        const { unsure, attempt = store.newAttempt() } = draft;
        // Stored before sending, so that a reload during the request repeats the same write.
        this.#change({ attempt, unsure: true });
        try {
            // The condition that a key does not exist has the same meaning in a restored cluster.
            const clusterId = draft.revision ? draft.clusterId : '';
            const lease = draft.detach ? undefined : draft.lease;
            const { revision } = await store.put(key, value, { ...draft, attempt, clusterId, lease });
            // The user may have left, come back and typed more.
            if (draft.attempt === attempt) {
                drafts.drop(draft);
            }
            toast(html`Saved ${name(key)} at revision ${revision}`);
            this.#events.closed(key);
        } catch (error) {
            if (store.isOutcomeUnknown(error)) {
                return;
            }
            // The cluster stores refusals too, so only a write that may have been applied keeps its idempotency key.
            this.#change({ unsure, attempt: unsure && !store.isConflict(error) ? attempt : undefined });
            if (draft.name && store.isConflict(error) && mayUseKey('read', toArray(key))) {
                this.#taken = await store.get(key, undefined, this.#scope.signal).catch(() => undefined);
            }
            this.#events.refused();
            throw error;
        }
    }
}

/** @param {Event} event of a text field */
function valueOf(event) {
    return /** @type {HTMLInputElement} */ (event.target).value;
}

/** @param {Event} event in the form. The browser's own search would find only the lines that are drawn */
function search(event) {
    const field = /** @type {Element} */ (event.currentTarget).closest('form')?.querySelector('code-field');
    if (field instanceof CodeField) {
        event.preventDefault();
        field.search();
    }
}
