// Shows text from users and servers so that it cannot hide or reorder anything.
import { html } from '../core/html.js';

// Controls, format characters (bidi, zero width), unusual spaces, lone surrogates and blank letters.
const HIDDEN = /((?! )[\p{Cc}\p{Cf}\p{Cs}\p{Z}\p{Default_Ignorable_Code_Point}\u2800])/u;
// In a name, also each space that is not alone between two words.
const HIDDEN_IN_NAME = new RegExp(`(${HIDDEN.source.slice(1, -1)}|(?<![^ /]) | (?![^ /]))`, 'u');
// A value of many control characters would otherwise need as many elements.
const MAX_MARKS = 2000;
const MAX_HANGING_COLUMNS = 24;
const ESCAPES = new Map([['\n', '\\n'], ['\r', '\\r'], ['\t', '\\t']]);

/**
 * Shows a name on one line. Each invisible character appears as a marked escape, such as `\n` or `\u202E`.
 *
 * @param {string} value
 */
export function text(value) {
    return html`<bdi class="text">${marked(value, HIDDEN, '')}</bdi>`;
}

/**
 * Like {@link text}, for a key or another name that a user chose. It also marks the spaces that are easy to miss.
 *
 * @param {string} value
 */
export function nameText(value) {
    return html`<bdi class="text">${marked(value, HIDDEN_IN_NAME, '')}</bdi>`;
}

/** @param {string} name whether {@link nameText} marks a part of it */
export function hasInvisible(name) {
    return HIDDEN_IN_NAME.test(name);
}

/**
 * Like {@link text}, but keeps line breaks and tabs.
 *
 * @param {string} value
 */
export function multilineText(value) {
    return html`<bdi class="text">${marked(value, HIDDEN, '\n\t')}</bdi>`;
}

/**
 * The style with which a wrapped line continues below its first character.
 *
 * @param {string} line
 */
export function hanging(line) {
    return `--hanging: ${Math.min(line.replaceAll('\t', '    ').search(/[^ ]|$/), MAX_HANGING_COLUMNS)}ch`;
}

/**
 * Like {@link nameText}, for attributes, options and SVG, which cannot contain marks.
 *
 * @param {string} value
 */
export function plainText(value) {
    return value.replace(new RegExp(HIDDEN_IN_NAME, 'gu'), escape);
}

/**
 * @param {string} value
 * @param {RegExp} hidden
 * @param {string} kept invisible characters to leave as they are
 */
function marked(value, hidden, kept) {
    /** @type {unknown[]} */
    const parts = [];
    let pending = '';
    value.split(hidden).forEach((part, index) => {
        if (index % 2 === 0 || kept.includes(part)) {
            pending += part;
        } else if (parts.length >= 2 * MAX_MARKS) {
            pending += escape(part);
        } else {
            parts.push(pending, html`<span class="escape">${escape(part)}</span>`);
            pending = '';
        }
    });
    return [...parts, pending];
}

/** @param {string} char */
function escape(char) {
    const hex = (char.codePointAt(0) ?? 0).toString(16).toUpperCase();
    return ESCAPES.get(char) ?? (hex.length > 4 ? `\\u{${hex}}` : `\\u${hex.padStart(4, '0')}`);
}
