// The question before a save. It shows the difference, and whatever else the user may not intend.
import { html, nothing } from '../core/html.js';
import { confirm } from '../parts/confirm.js';
import { banner } from '../parts/states.js';
import { name } from '../parts/store.js';
import { hasInvisible } from '../parts/text.js';
import { difference } from './diff.js';
import { isSameVersion } from './store.js';
import { problemText } from './syntax.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {import('./store.js').Entry} Entry */

/**
 * A new key has no difference, so it is created without a question unless something is wrong with it.
 *
 * @param {import('./drafts.js').Draft} draft
 * @param {{key: Bytes, value: Bytes, problem: import('./syntax.js').Problem | undefined}} write
 * @param {{latest: Entry | undefined, conflict: Entry | undefined}} stored the key now, and again if it has changed
 * @returns {Promise<boolean>} whether to save
 */
export async function review(draft, { key, value, problem }, { latest, conflict }) {
    const invalid = problem?.verdict === 'error';
    const invisible = !conflict && hasInvisible(draft.name?.text ?? '');
    const folder = !conflict && draft.name !== undefined && key.endsWith('/');
    if (!conflict && draft.revision === 0 && !problem && !invisible && !folder) {
        return true;
    }
    const replaced = conflict ?? (latest && isSameVersion(latest, draft) ? latest : undefined);
    const { title, action, note } = question(draft, conflict);
    const body = html`
        <p class="mono review">${name(key)}</p>
        ${problem ? banner('warn', problemText(problem), 'Applications may refuse this value.') : nothing}
        ${invisible ? html`<p>The marked spaces or characters are part of the key.
            A program that leaves them out will not find it.</p>` : nothing}
        ${folder ? html`<p>This name ends with a slash, as a folder does. Folders need not be created.
            For a key in this folder, add its name.</p>` : nothing}
        ${note ? html`<p>${note}</p>` : nothing}
        ${draft.lease && (draft.detach || (conflict && !conflict.lease))
            ? html`<p><b>It will have no lease and will not expire.</b></p>` : nothing}
        ${replaced?.revision ? difference(replaced.value, value)
            : !replaced && draft.revision
                ? html`<p class="muted">The current value could not be compared.</p>` : nothing}`;
    return confirm({
        title: invisible ? 'Create a key with invisible characters?'
            : folder ? 'Create a key with the name of a folder?' : title,
        body,
        action: invalid ? `${action} anyway` : action,
        tone: invalid || conflict?.revision ? 'danger' : 'primary',
    });
}

/**
 * @param {import('./drafts.js').Draft} draft
 * @param {Entry | undefined} conflict
 * @returns {{title: string, action: string, note?: string}}
 */
function question(draft, conflict) {
    if (!conflict) {
        return draft.revision ? { title: 'Save this change?', action: 'Save' }
            : { title: 'Create the key?', action: 'Create' };
    }
    if (conflict.revision === 0) {
        const note = 'It was deleted. It will be created with your text.';
        return { title: 'Create the key again?', action: 'Create', note };
    }
    return {
        title: `Replace revision ${conflict.revision}?`,
        action: 'Replace',
        note: 'Your text replaces the current value, which stays in the history.'
            + ' If the key changes again first, nothing is saved.',
    };
}
