// Writes an earlier value of a key again. The write applies only to the version that the dialog compares it with.
import { html, nothing } from '../core/html.js';
import { createDialog } from '../parts/dialog.js';
import { banner, errorBanner, loading } from '../parts/states.js';
import { name } from '../parts/store.js';
import { toast } from '../parts/toast.js';
import { difference } from './diff.js';
import * as store from './store.js';

/** @typedef {{old: store.Entry, current: store.Entry}} Plan */

// The rule of the server's ShedLockKeys.
const SHEDLOCK_EXPIRY = /^\+?\d+-\d\d-\d\dT[\d:.]+Z$/;

export class Restore {
    /** @type {Plan | undefined} */
    #plan;
    /** @type {unknown} */
    #error;
    /** @type {string | undefined} the idempotency key of a write that may have been applied */
    #unsure;
    #busy = false;
    #dialog;
    #key;
    #revision;
    #restored;

    /**
     * @param {import('../core/bytes.js').Bytes} key
     * @param {number} revision of the version to restore
     * @param {() => void} restored
     */
    constructor(key, revision, restored) {
        this.#key = key;
        this.#revision = revision;
        this.#restored = restored;
        this.#dialog = this.#newDialog();
    }

    #newDialog() {
        return createDialog(`Restore revision ${this.#revision}?`);
    }

    /** Shows what would change. */
    async ask() {
        const { signal } = this.#dialog;
        this.#plan = undefined;
        this.#draw();
        try {
            const [old, current] = await Promise.all([store.getVersion(this.#key, this.#revision, signal), store.get(this.#key, undefined, signal)]);
            this.#plan = { old, current };
        } catch (error) {
            this.#error = error;
        }
        this.#draw();
    }

    /** @param {Plan} plan whose difference the user has seen */
    async now(plan) {
        this.#plan = plan;
        await (obstacle(this.#key, plan) ? this.#draw() : this.#write(plan));
    }

    /** @param {Plan} plan */
    async #write({ old, current }) {
        const attempt = this.#unsure ?? store.newAttempt();
        this.#busy = true;
        this.#draw();
        try {
            await store.put(this.#key, old.value, { revision: current.revision, clusterId: old.clusterId, lease: current.lease ?? undefined, attempt });
        } catch (error) {
            await this.#failed(error, attempt);
            return;
        }
        this.#dialog.close();
        toast(html`Restored ${name(this.#key)} from revision ${this.#revision}`);
        this.#restored();
    }

    /**
     * @param {unknown} error
     * @param {string} attempt
     */
    async #failed(error, attempt) {
        this.#busy = false;
        this.#error = error;
        // A repeat that is turned away says nothing about the first try. A 412 is that try's stored result.
        this.#unsure = !store.isConflict(error) && (this.#unsure || store.isOutcomeUnknown(error)) ? attempt : undefined;
        if (this.#dialog.signal.aborted) {
            // Closing the dialog did not stop the write, so its failure must still be shown.
            this.#dialog = this.#newDialog();
        }
        await (store.isConflict(error) ? this.ask() : this.#draw());
    }

    #draw() {
        const plan = this.#plan;
        const refusal = plan && obstacle(this.#key, plan);
        this.#dialog.show(html`
            <p class="mono review">${name(this.#key)}</p>
            ${this.#notice()}
            ${plan ? refusal ?? preview(plan) : this.#error ? nothing : loading()}`, html`
            <button class="button" autofocus @click=${this.#dialog.close}>${this.#busy || this.#unsure || refusal ? 'Close' : 'Cancel'}</button>
            ${!plan || refusal ? nothing : html`
                <button class="button primary" aria-disabled=${this.#busy} @click=${() => this.#busy || this.#write(plan)}>
                    ${this.#busy ? 'Restoring…' : this.#unsure ? 'Restore again' : 'Restore'}
                </button>`}`);
    }

    #notice() {
        if (this.#unsure) {
            return banner('warn', 'It is not known whether the key was restored', 'Restoring again is safe: the change is applied at most once.');
        }
        if (store.isConflict(this.#error)) {
            const title = store.isClusterChanged(this.#error) ? 'The cluster was restored or replaced'
                : 'The key has changed in the meantime';
            return banner('warn', title, 'Nothing was overwritten. This dialog now shows its new state.');
        }
        return this.#error ? errorBanner('The key was not restored', this.#error) : nothing;
    }
}

/**
 * @param {import('../core/bytes.js').Bytes} key
 * @param {Plan} plan
 */
function obstacle(key, { old, current }) {
    if (!old.version) {
        return banner('info', 'This revision deleted the key', 'Choose an earlier one.');
    }
    if (old.lease && old.lease !== current.lease) {
        return banner('warn', 'This version had a lease, so it cannot be restored', html`
            It could be a lock or a registration whose owner has left. Only that program should write it again.`);
    }
    if (current.lease && !old.lease) {
        return banner('warn', 'The key now has a lease, so it cannot be restored', 'A running program may own it. You can still edit it.');
    }
    if (key.includes('shedlock/') && [old, current].some(({ value }) => SHEDLOCK_EXPIRY.test(value))) {
        return banner('warn', 'This is a lock of ShedLock, so it cannot be restored',
            'An earlier value could free the lock of a running job. You can still edit or delete it.');
    }
    return current.revision && old.value === current.value ? banner('info', 'The key already has this value') : undefined;
}

/** @param {Plan} plan */
function preview({ old, current }) {
    return html`
        <p>${current.revision ? `This replaces revision ${current.revision}, which stays in the history.` : 'This creates the deleted key again.'}
            ${current.lease ? 'The key keeps its lease.' : nothing} If the key changes first, nothing is written.</p>
        ${current.value === old.value ? html`<p class="value-text muted">The value is empty.</p>` : difference(current.value, old.value)}`;
}
