// Unsaved edits. They outlast navigation and a reload, and end with the tab.
import { identity } from '../core/session.js';

const STORED = 'canvass.draft ';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/**
 * @typedef {object} Draft
 * @property {string} principal who began it
 * @property {Bytes} key empty for a new key
 * @property {import('./typing.js').Typed} [name] of a new key
 * @property {Bytes} [folder] in which the form for a new key was opened
 * @property {import('./typing.js').Typed} [typed] absent if the value can only be replaced by a file
 * @property {{name: string, value: Bytes}} [file] is saved instead of the text
 * @property {number} revision the version that the edit is based on, or 0
 * @property {string} clusterId
 * @property {string} [lease] of that version
 * @property {boolean} [detach] whether to save without the lease
 * @property {string} [attempt] the idempotency key of the last save, until the draft changes
 * @property {boolean} [unsure] whether a save was sent and may have been applied
 */

/** @type {Map<string, Draft>} by the name of their item in the storage */
const kept = new Map(Object.entries(sessionStorage).filter(([item]) => item.startsWith(STORED)).map(([item, json]) => [item, JSON.parse(json)]));
/** @type {WeakSet<Draft>} */
const tooLarge = new WeakSet();

export const drafts = {
    /** Those of another principal stay hidden until it signs in again. */
    all: () => [...kept.values()].filter(({ principal }) => principal === identity.value.principal),
    /** @param {Bytes} key */
    get: (key) => drafts.all().find((draft) => draft.key === key),
    /** @param {Draft} draft whether it exceeds the browser's storage, so that a reload would lose its latest changes */
    isTooLarge: (draft) => tooLarge.has(draft),
    /** @param {Draft} draft */
    keep(draft) {
        kept.set(itemOf(draft), draft);
        try {
            sessionStorage.setItem(itemOf(draft), JSON.stringify(draft));
            tooLarge.delete(draft);
        } catch {
            tooLarge.add(draft);
        }
    },
    /** @param {Draft} draft */
    drop(draft) {
        kept.delete(itemOf(draft));
        sessionStorage.removeItem(itemOf(draft));
    },
};

/** @param {Draft} draft */
function itemOf({ principal, key }) {
    return STORED + JSON.stringify([principal, key]);
}

let returning = false;

/** @param {URL} page of another site, which sends the user back to this tab and its stored drafts */
export function visit(page) {
    returning = !drafts.all().some(drafts.isTooLarge);
    location.assign(page);
}

addEventListener('pageshow', () => { returning = false; });

// On every page of the console, because drafts stay when the user leaves this one.
addEventListener('beforeunload', (event) => drafts.all().length > 0 && !returning && event.preventDefault());
