// Asks the node about a value's syntax. The node has the check of `kvctl push`, so the two agree.
import { requestJson } from '../core/api.js';
import { toArray } from '../core/bytes.js';
import { number } from '../core/format.js';
import { html } from '../core/html.js';
import { text } from '../parts/text.js';

const STARTS_AS_JSON = /^\s*(?:\[\s*\{|[{[])\s*"/;
// Comments and a document's start, then "name:" and a further line.
const STARTS_AS_YAML = /^(?:(?:#.*|---.*| *)\r?\n){0,200}[\w.-]+:(?: .*)?\r?\n\s*\S/;
const FORMATS = new Map([['yaml', 'YAML'], ['yml', 'YAML'], ['json', 'JSON'], ['properties', 'properties']]);
const MAX_BYTES = 1536 * 1024;
const TIMEOUT_MS = 10_000;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */

/**
 * @typedef {object} Problem
 * @property {string} format
 * @property {'error' | 'warning' | 'unchecked'} verdict
 * @property {number} line counted from 1, or 0 if it is unknown
 * @property {number} column likewise
 * @property {string} reason
 */

/**
 * The key's extension decides the format. Without one, the start of the value does.
 *
 * @param {Bytes} key
 * @param {Bytes} value
 */
export function formatOf(key, value) {
    const start = value.replace(/^\xef\xbb\xbf/, '');
    return FORMATS.get(/\.(\w+)$/.exec(key)?.[1]?.toLowerCase()
        ?? (STARTS_AS_YAML.test(start) ? 'yaml' : STARTS_AS_JSON.test(start) ? 'json' : ''));
}

/**
 * Never fails, because no failure of the check may keep the user from saving.
 *
 * @param {Bytes} key
 * @param {Bytes} value
 * @returns {Promise<Problem | undefined>}
 */
export async function syntaxProblem(key, value) {
    const format = formatOf(key, value);
    if (!format) {
        return undefined;
    }
    const headers = { 'Content-Type': 'application/octet-stream' };
    const options = { method: 'POST', query: { extension: format }, headers, timeoutMs: TIMEOUT_MS };
    /** @type {Partial<Problem> | {verdict: 'valid'}} */
    const answer = value.length > MAX_BYTES ? {}
        : await requestJson('ui/check', { ...options, body: toArray(value) }).catch(() => ({}));
    return answer.verdict === 'valid' ? undefined
        : { format, verdict: 'unchecked', line: 0, column: 0, reason: '', ...answer };
}

/** @param {Problem} problem */
export function problemText({ format, verdict, line, column, reason }) {
    const place = (line ? ` in line ${number(line)}` : '') + (column ? `, column ${number(column)}` : '');
    return verdict === 'unchecked' ? 'The node could not check the syntax'
        : html`${verdict === 'error' ? `Invalid ${format}` : 'Warning'}${place}: ${text(reason)}`;
}
