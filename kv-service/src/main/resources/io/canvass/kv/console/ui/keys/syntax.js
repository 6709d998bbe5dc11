// Finds the first syntax error of a YAML or JSON value. YAML is read as the Spring Boot starter reads it.
import { toArray } from '../core/bytes.js';
import { loadAll, YAMLException } from '../lib/js-yaml.js';
import { isJson } from './formats.js';

const STARTS_AS_JSON = /^\s*(\{|\[\s*["{[])/;
// Comments and a document's start, then "name:" and a further line.
const STARTS_AS_YAML = /^(?:(?:#.*|---.*| *)\r?\n){0,200}[\w.-]+:(?: .*)?\r?\n\s*\S/;
const SPACE_AND_COMMENTS = /\s*(?:#.*\s*)*/y;
const JSON_STRING = /"[ !#-[\]-\uffff]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[ !#-[\]-\uffff]*)*"/;
const JSON_LITERAL = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/;
/** Matches at every position. The group is empty where no token starts. */
const JSON_TOKEN = new RegExp(`[ \\t\\r\\n]*(${JSON_STRING.source}|${JSON_LITERAL.source}|[{}[\\],:]|)`, 'gy');
const MAX_REASON_CHARS = 200;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{format: 'YAML' | 'JSON', line: number, column: number, reason: string}} Problem counted from 1 */
/** @typedef {{offset: number, reason: string}} Finding */

/**
 * The key's extension decides the format. Without one, the start of the value does.
 *
 * @param {Bytes} key
 * @param {Bytes} value
 * @returns {Problem | undefined}
 */
export function syntaxProblem(key, value) {
    const text = decode(value);
    const extension = /\.(\w+)$/.exec(key)?.[1]?.toLowerCase();
    const yaml = extension === undefined ? STARTS_AS_YAML.test(text) : ['yaml', 'yml'].includes(extension);
    const finding = yaml ? checkYaml(text)
        : extension === 'json' || STARTS_AS_JSON.test(text) ? checkJson(text) : undefined;
    if (!finding) {
        return undefined;
    }
    const lines = text.slice(0, finding.offset).split('\n');
    const reason = finding.reason.slice(0, MAX_REASON_CHARS);
    return { format: yaml ? 'YAML' : 'JSON', line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1, reason };
}

/**
 * Reads UTF-8, UTF-16 and UTF-32, and leaves out the byte order mark.
 *
 * @param {Bytes} value
 */
function decode(value) {
    const array = toArray(value);
    const little = value.startsWith('\xff\xfe\0\0');
    if (little || value.startsWith('\0\0\xfe\xff')) {
        const view = new DataView(array.buffer);
        return Array.from({ length: (array.length >> 2) - 1 }, (_, at) => view.getUint32(4 * at + 4, little))
            .map((point) => String.fromCodePoint(point > 0x10ffff ? 0xfffd : point)).join('');
    }
    const encoding = value.startsWith('\xff\xfe') || (array[0] && array[1] === 0) ? 'utf-16le'
        : value.startsWith('\xfe\xff') || (array[0] === 0 && array[1]) ? 'utf-16be' : 'utf-8';
    return new TextDecoder(encoding).decode(array);
}

/**
 * @param {string} text
 * @returns {Finding | undefined}
 */
function checkYaml(text) {
    const rules = new StarterRules(text);
    try {
        loadAll(text, null, { listener: (event, state) => event === 'open' ? rules.open(state) : rules.close(state) });
    } catch (error) {
        // No failure of the check may keep the user from saving.
        return error instanceof YAMLException ? { offset: error.mark.position, reason: error.reason }
            : { offset: 0, reason: String(error) };
    }
    return rules.finding();
}

/** Follows the parser from node to node, and finds the YAML that js-yaml accepts and the starter refuses. */
class StarterRules {
    /** @type {number[]} where the open nodes start */
    #starts = [];
    /** @type {Finding | undefined} */
    #found;
    /** The last one in a scalar without quotes. */
    #questionMark = -1;
    /** Not 0 inside scalars and brackets. */
    #allowsTab;
    #text;

    /** @param {string} text */
    constructor(text) {
        this.#text = text;
        this.#allowsTab = new Uint8Array(text.length);
    }

    /** @param {{position: number}} node */
    open({ position }) {
        this.#starts.push(skip(this.#text, position, SPACE_AND_COMMENTS));
    }

    /** @param {{position: number, kind: string, result?: unknown}} node */
    close({ position, kind, result }) {
        const text = this.#text;
        const offset = this.#starts.pop() ?? 0;
        const first = text.charAt(offset);
        if (kind === 'scalar') {
            const plain = !'"\'|>'.includes(first);
            const at = plain ? text.slice(offset, position).indexOf('?') : -1;
            this.#questionMark = at < 0 ? this.#questionMark : offset + at;
            this.#allowsTab.fill(1, offset, plain ? skip(text, position, /\s*/y) : position);
        } else if (first === '[' || first === '{') {
            this.#allowsTab.fill(1, offset, position);
            if (this.#questionMark > offset) {
                this.#found ??= { offset: this.#questionMark, reason: 'inside brackets, text with ? needs quotes' };
            }
        }
        // js-yaml turns every name into a string.
        if (kind === 'mapping' && Object.hasOwn(Object(result), String({}))) {
            this.#found ??= { offset, reason: 'a name is a map. Put text such as {{ name }} in quotes' };
        } else if (this.#starts.length === 0 && kind !== 'mapping' && result !== null && result !== '') {
            this.#found ??= { offset, reason: 'Spring Boot needs a document of “name: value” entries' };
        }
    }

    finding() {
        for (const { 0: match, index } of this.#text.matchAll(/\t|(?<!\S)#.*/g)) {
            if (match === '\t' && !this.#allowsTab[index]) {
                return { offset: index, reason: 'Spring Boot needs spaces here, not a tab' };
            }
        }
        return search(this.#text, /\ufffd/, 'this byte is not UTF-8')
            ?? search(this.#text, /\u00a0(?<=^[ -]*[\w.-]+:.)/m, 'a no-break space follows the colon')
            ?? this.#found;
    }
}

/**
 * @param {string} text
 * @param {number} from
 * @param {RegExp} sticky
 */
function skip(text, from, sticky) {
    sticky.lastIndex = from;
    return sticky.test(text) ? sticky.lastIndex : from;
}

/**
 * @param {string} text
 * @param {RegExp} pattern
 * @param {string} reason
 */
function search(text, pattern, reason) {
    const offset = text.search(pattern);
    return offset < 0 ? undefined : { offset, reason };
}

/**
 * The browser's parser decides, but only some browsers say where it stopped.
 *
 * @param {string} text
 * @returns {Finding | undefined}
 */
function checkJson(text) {
    if (isJson(text)) {
        return undefined;
    }
    /** @type {string[]} the closing brackets that are still to come */
    const open = [];
    let expected = 'a value';
    let previous = '';
    for (const { 0: match, 1: token = '', index } of text.matchAll(JSON_TOKEN)) {
        const closing = open.at(-1);
        const afterValue = !['a value', 'a name in double quotes', 'a colon'].includes(expected);
        const ended = () => open.length === 0 ? 'the end' : `a comma or ${open.at(-1)}`;
        if (token === closing && (afterValue || previous === '{' || previous === '[')) {
            open.pop();
            expected = ended();
        } else if (token === ',' && afterValue && closing) {
            expected = closing === '}' ? 'a name in double quotes' : 'a value';
        } else if (expected === 'a name in double quotes' && token.startsWith('"')) {
            expected = 'a colon';
        } else if (expected === 'a colon' && token === ':') {
            expected = 'a value';
        } else if (expected === 'a value' && (token === '{' || token === '[')) {
            open.push(token === '{' ? '}' : ']');
            expected = token === '{' ? 'a name in double quotes' : 'a value';
        } else if (expected === 'a value' && /^["\w-]/.test(token)) {
            expected = ended();
        } else {
            const offset = index + match.length - token.length;
            const badString = token === '' && text[offset] === '"';
            const reason = badString ? 'this string is not closed, or has a bad escape' : `expected ${expected}`;
            return { offset, reason };
        }
        previous = token;
    }
    return undefined;
}
