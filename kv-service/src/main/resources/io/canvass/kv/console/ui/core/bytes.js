// Keys, names and values are bytes, which need not be text.

/** @typedef {string} Bytes one character for each byte, so that string operations compare, slice and sort bytes */

const STRICT = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const CHUNK = 8192;
// A run of valid UTF-8 (RFC 3629), or else one byte.
const UTF8_OR_BYTE = new RegExp('((?:[\\0-\\x7f]|[\\xc2-\\xdf]_|\\xe0[\\xa0-\\xbf]_|[\\xe1-\\xec\\xee\\xef]__|\\xed[\\x80-\\x9f]_'
    .concat('|\\xf0[\\x90-\\xbf]__|[\\xf1-\\xf3]___|\\xf4[\\x80-\\x8f]__)+)|[^]').replaceAll('_', '[\\x80-\\xbf]'), 'g');

/** @param {Uint8Array} array */
export function fromArray(array) {
    let bytes = '';
    for (let at = 0; at < array.length; at += CHUNK) {
        bytes += Reflect.apply(String.fromCharCode, undefined, array.subarray(at, at + CHUNK));
    }
    return bytes;
}

/** @param {Bytes} bytes */
export function toArray(bytes) {
    const array = new Uint8Array(bytes.length);
    for (let at = 0; at < bytes.length; at++) {
        array[at] = bytes.charCodeAt(at);
    }
    return array;
}

/** @param {string} text */
export function fromText(text) {
    return fromArray(new TextEncoder().encode(text));
}

/**
 * @param {Bytes} bytes
 * @returns {string | undefined} undefined unless the bytes are UTF-8. A byte order mark is kept
 */
export function toText(bytes) {
    try {
        return STRICT.decode(toArray(bytes));
    } catch {
        return undefined;
    }
}

/**
 * Splits bytes into text and the bytes that are not UTF-8.
 *
 * @param {Bytes} bytes
 * @returns {(string | number)[]}
 */
export function toPieces(bytes) {
    return [...bytes.matchAll(UTF8_OR_BYTE)].map(([match, text]) => text ? STRICT.decode(toArray(text)) : match.charCodeAt(0));
}

/** @param {number} byte "0A" */
export function hex(byte) {
    return byte.toString(16).toUpperCase().padStart(2, '0');
}

/** @param {Bytes} bytes */
export function toBase64Url(bytes) {
    return btoa(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/**
 * Reads a pair of JSON fields such as `key` and `key64`, of which the API sends one.
 *
 * @param {string | undefined} text
 * @param {string | undefined} base64 in either alphabet
 */
export function fromJson(text, base64) {
    return base64 === undefined ? fromText(text ?? '') : atob(base64.replaceAll('-', '+').replaceAll('_', '/'));
}
