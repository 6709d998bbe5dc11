// How to get back a version of a key that the history no longer has.
import { html, nothing } from '../core/html.js';
import { Remote } from '../core/remote.js';
import { isReserved } from '../core/reserved.js';
import { name } from '../parts/store.js';
import { text } from '../parts/text.js';
import { link } from './address.js';
import { foldersOf } from './folder-keys.js';
import { readPushes, undoCommand } from './push-records.js';

const FROM_BACKUP = html`<code>kvctl undo KEY --backup FILE</code>`;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

export class Recovery {
    #undo;
    #key;

    /**
     * @param {Bytes} key
     * @param {import('../core/remote.js').Scope} scope
     */
    constructor(key, scope) {
        this.#key = key;
        this.#undo = new Remote(() => lastUndo(key, scope.signal), scope);
    }

    view() {
        const { value: undo, error } = this.#undo;
        if (isReserved(this.#key) || (undo === undefined && !error)) {
            return nothing;
        }
        return !undo ? html`To restore an older version from a backup, run ${FROM_BACKUP}.` : html`
            <code class="command">${text(undo.command)}</code> returns the whole folder to its state before that push,
            and needs no history. The page of
            <a class="mono" href=${link({ folder: undo.folder })}>${name(undo.folder)}</a> lists the other pushes.
            A version that no push has kept needs ${FROM_BACKUP}.`;
    }
}

/**
 * Finds the last push that has kept its files, in the nearest folder that has one.
 *
 * @param {Bytes} key
 * @param {AbortSignal} signal
 */
async function lastUndo(key, signal) {
    for (const folder of foldersOf(key).readable.reverse()) {
        const push = (await readPushes(folder, signal)).find(({ kept }) => kept);
        const command = push && undoCommand(folder, push);
        if (command) {
            return { folder, command };
        }
    }
    return null;
}
