// Deletes a key. A failure stays on the page until it is dismissed, also if the user has gone on to another key.
import { toArray } from '../core/bytes.js';
import { html, nothing } from '../core/html.js';
import { identity, mayUseKey } from '../core/session.js';
import { State } from '../core/state.js';
import { confirm } from '../parts/confirm.js';
import { banner } from '../parts/states.js';
import { name } from '../parts/store.js';
import { text } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import * as store from './store.js';

/**
 * @typedef {{principal: string, key: import('../core/bytes.js').Bytes, condition: store.Condition, unsure?: boolean,
 *     reason?: string}} Deletion
 */

/** @type {State<Deletion[]>} */
export const failedDeletions = new State(/** @type {Deletion[]} */ ([]));

/**
 * @param {import('../core/bytes.js').Bytes} key
 * @param {store.Entry} entry
 * @returns {Promise<boolean>} whether the user agreed
 */
export async function askToDelete(key, { revision, clusterId }) {
    const body = html`
        <p class="mono">${name(key)}</p>
        <p>This deletes revision ${revision}. If the key changes first, nothing is deleted. The value stays in the history
            until that is compacted.</p>`;
    const agreed = await confirm({ title: 'Delete this key?', body, action: 'Delete', tone: 'danger' });
    if (agreed) {
        const { principal } = identity.value;
        await send({ principal, key, condition: { revision, clusterId, attempt: store.newAttempt() } });
    }
    return agreed;
}

/** @param {Deletion} deletion */
async function send(deletion) {
    const { key, condition } = deletion;
    try {
        await store.remove(key, condition);
        failedDeletions.set(without(key));
        toast(html`Deleted ${name(key)}`);
    } catch (error) {
        const conflict = store.isConflict(error);
        // A repeat that is turned away says nothing about the first try. A 412 is that try's stored result.
        const unsure = !conflict && (deletion.unsure || store.isOutcomeUnknown(error));
        const reason = store.isClusterChanged(error) ? 'The cluster was restored or replaced.'
            : conflict ? `The key has changed since revision ${condition.revision}.`
            : error instanceof Error ? error.message : String(error);
        failedDeletions.set([...without(key), { ...deletion, unsure, reason }]);
    }
}

/** @param {import('../core/bytes.js').Bytes} key */
function without(key) {
    return failedDeletions.value.filter((deletion) => deletion.key !== key);
}

export function deletionBanners() {
    const own = failedDeletions.value.filter(({ principal }) => principal === identity.value.principal);
    return own.filter(({ key }) => mayUseKey('write', toArray(key))).map((deletion) => {
        const { key, condition, unsure, reason = '' } = deletion;
        return banner('warn', unsure ? html`It is not known whether ${name(key)} was deleted` : html`${name(key)} was not deleted`, html`
            ${text(reason)} ${unsure ? `Trying again is safe: it deletes only revision ${condition.revision}.` : nothing}
            <div class="row">
                ${unsure ? html`<button class="button small" @click=${() => send(deletion)}>Delete again</button>` : nothing}
                <button class="button small" @click=${() => failedDeletions.set(without(key))}>Dismiss</button>
            </div>`);
    });
}
