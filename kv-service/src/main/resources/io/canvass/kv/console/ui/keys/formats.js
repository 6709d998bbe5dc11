// Layouts of a value for reading. None of them is ever saved.
import { hex } from '../core/bytes.js';

export const BYTES_PER_ROW = 16;
const MAX_INDENT = 24;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

/**
 * Indents JSON token by token, because parsing would round large numbers and drop repeated names.
 *
 * @param {string} text
 * @returns {string | undefined} undefined unless the text is a JSON object or array
 */
export function indentJson(text) {
    if (!/^\s*[{[]/.test(text) || !isJson(text)) {
        return undefined;
    }
    let depth = 0;
    const newLine = () => `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
    return (text.match(JSON_TOKEN) ?? []).map((token) => {
        if (token === '{' || token === '[') {
            depth++;
            return token + newLine();
        }
        if (token === '}' || token === ']') {
            depth--;
            return newLine() + token;
        }
        return token === ',' ? token + newLine() : token === ':' ? ': ' : token;
    }).join('');
}

/** @param {string} text */
function isJson(text) {
    try {
        JSON.parse(text);
        return true;
    } catch {
        return false;
    }
}

/** @param {import('../core/bytes.js').Bytes} bytes */
export function rowsOf(bytes) {
    return bytes.match(new RegExp(`[^]{1,${BYTES_PER_ROW}}`, 'g')) ?? [];
}

/** @param {import('../core/bytes.js').Bytes} row "48 69 0A    Hi." */
export function hexRow(row) {
    return `${[...row].map((byte) => hex(byte.charCodeAt(0))).join(' ').padEnd(3 * BYTES_PER_ROW)} ${row.replace(/[^ -~]/g, '.')}`;
}

/** @param {number} row counted from 0 */
export function offsetOf(row) {
    return (row * BYTES_PER_ROW).toString(16).toUpperCase().padStart(6, '0');
}
