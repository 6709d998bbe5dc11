// Turns bytes into text that a form field keeps unchanged, and back. A field would turn every line end into \n.
import { fromText, hex, toPieces, toText } from '../core/bytes.js';

const BOM = '\ufeff';
const ESCAPE = /\\(x[\da-fA-F]{2}|[\\nrt])?/g;
/** @type {Record<string, string>} */
const UNESCAPED = { '\\': '\\', n: '\n', r: '\r', t: '\t' };

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{text: string, escaped?: boolean, crlf?: boolean, bom?: boolean}} Typed */

/**
 * @param {Bytes} value
 * @returns {Typed | undefined} undefined if the value is binary, or has mixed line ends
 */
export function asPlainText(value) {
    const whole = toText(value);
    if (whole === undefined) {
        return undefined;
    }
    const bom = whole.startsWith(BOM);
    const crlf = whole.includes('\r\n') && !/(?<!\r)\n/.test(whole);
    const text = (crlf ? whole.replaceAll('\r\n', '\n') : whole).slice(bom ? 1 : 0);
    return /(?![\n\t])\p{Cc}/u.test(text) ? undefined : { text, crlf, bom };
}

/**
 * @param {Bytes} value
 * @returns {Typed}
 */
export function asEscapedText(value) {
    const pieces = toPieces(value).map((piece) => typeof piece === 'number' ? `\\x${hex(piece)}` : piece.replace(/\\|(?![\n\t])\p{Cc}/gu, escape));
    return { text: pieces.join(''), escaped: true };
}

/**
 * For a field of one line.
 *
 * @param {Bytes} key
 * @returns {Typed}
 */
export function asLine(key) {
    const text = toText(key);
    return text === undefined || /\p{Cc}/u.test(text) ? { text: asEscapedText(key).text.replaceAll('\n', '\\n'), escaped: true } : { text };
}

/** @param {string} char */
function escape(char) {
    return char === '\\' ? '\\\\' : char === '\r' ? '\\r' : [...fromText(char)].map((byte) => `\\x${hex(byte.charCodeAt(0))}`).join('');
}

/**
 * @param {Typed} typed
 * @returns {Bytes}
 * @throws {SyntaxError} for an unknown escape
 */
export function toBytes({ text, escaped, crlf, bom }) {
    const bytes = fromText((bom ? BOM : '') + (crlf ? text.replaceAll('\n', '\r\n') : text));
    return !escaped ? bytes : bytes.replace(ESCAPE, (_, code, at) => {
        if (code === undefined) {
            const line = bytes.slice(0, at).split('\n').length;
            throw new SyntaxError(`Line ${line} has an unknown escape. Write a backslash as \\\\, and a byte as \\xFF.`);
        }
        return UNESCAPED[code] ?? String.fromCharCode(parseInt(code.slice(1), 16));
    });
}
