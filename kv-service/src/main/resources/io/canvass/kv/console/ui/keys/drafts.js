// Unsaved edits. They outlast navigation and a reload, and end with the tab.

const STORED = 'canvass.drafts';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/**
 * @typedef {object} Draft
 * @property {Bytes} key empty for a new key
 * @property {import('./typing.js').Typed} [name] of a new key
 * @property {import('./typing.js').Typed} [typed] absent if the value can only be replaced by a file
 * @property {{name: string, value: Bytes}} [file] is saved instead of the text
 * @property {number} revision the version that the edit is based on, or 0
 * @property {string} clusterId
 * @property {string} [lease] of that version
 * @property {boolean} [detach] whether to save without the lease
 * @property {string} [attempt] the idempotency key of the last save, until the draft changes
 * @property {boolean} [unsure] whether a save was sent and may have been applied
 */

/** @type {Map<Bytes, Draft>} */
const byKey = new Map(JSON.parse(sessionStorage.getItem(STORED) ?? '[]'));

export const drafts = {
    /** False if the drafts exceed the browser's storage, so that a reload would lose the latest changes. */
    stored: true,
    all: () => [...byKey.values()],
    /** @param {Bytes} key */
    get: (key) => byKey.get(key),
    /** @param {Draft} draft */
    keep(draft) {
        byKey.set(draft.key, draft);
        store();
    },
    /** @param {Draft} draft */
    drop(draft) {
        byKey.delete(draft.key);
        store();
    },
};

function store() {
    try {
        sessionStorage.setItem(STORED, JSON.stringify([...byKey]));
        drafts.stored = true;
    } catch {
        drafts.stored = false;
    }
}

// On every page of the console, because drafts stay when the user leaves this one.
addEventListener('beforeunload', (event) => byKey.size > 0 && event.preventDefault());
