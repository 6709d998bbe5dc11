// The page's place in the URL: #/keys/FOLDER?q=SEARCH&key=KEY&view=history. Browsers do not normalize a fragment.
import { fromJson, fromText, hex, toBase64Url, toText } from '../core/bytes.js';

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/**
 * @typedef {object} Address
 * @property {Bytes} folder
 * @property {string} [search] the start of the keys to list, with or without the folder
 * @property {string} [sort] `size` lists the folders, largest first
 * @property {Bytes} [key]
 * @property {string} [view] `history` of the key, or `new` without a key
 * @property {number} [revision] an earlier version of the key
 */

/**
 * @param {import('../core/router.js').Route} route
 * @returns {Address}
 */
export function parse({ path, query }) {
    const revision = Number(query.get('revision'));
    return {
        folder: fromText(path).replace(/%([\da-f]{2})/gi, (_, digits) => String.fromCharCode(parseInt(digits, 16))),
        search: query.get('q') || undefined,
        sort: query.get('sort') ?? undefined,
        key: keyOf(query) || undefined,
        view: query.get('view') ?? undefined,
        revision: Number.isSafeInteger(revision) && revision > 0 ? revision : undefined,
    };
}

/** @param {URLSearchParams} query */
function keyOf(query) {
    try {
        return fromJson(query.get('key') ?? undefined, query.get('key64') ?? undefined);
    } catch {
        // A damaged link still opens its folder.
        return undefined;
    }
}

/** @param {Address} address */
export function link({ folder, search, sort, key, view, revision }) {
    const keyText = key && toText(key);
    const key64 = key && !keyText && toBase64Url(key);
    const query = Object.entries({ q: search, sort, key: keyText, key64, view, revision })
        .filter(([, value]) => value)
        .map(([name, value]) => `${name}=${encode(fromText(String(value)))}`);
    return `#/keys/${encode(folder)}${query.length > 0 ? '?' : ''}${query.join('&')}`;
}

/** @param {Bytes} bytes */
function encode(bytes) {
    return bytes.replace(/[^\w./~:-]/g, (byte) => `%${hex(byte.charCodeAt(0))}`);
}

/** @param {Bytes} key */
export function folderOf(key) {
    return key.slice(0, key.lastIndexOf('/') + 1);
}

/** @param {Bytes} key */
export function linkToKey(key) {
    return link({ folder: folderOf(key), key });
}
