// The difference between two values. The search for it has limits, and a long difference is shown in parts.
import { toText } from '../core/bytes.js';
import { count, number } from '../core/format.js';
import { find, guard, html, keyed, nothing, render, repeat } from '../core/html.js';
import { diffArrays } from '../lib/diff.js';
import { hanging, multilineText } from '../parts/text.js';
import { hexRow, indentJson, offsetOf, rowsOf } from './formats.js';

const CONTEXT_LINES = 3;
const MAX_EDITS = 400;
const MAX_WORD_EDITS = 100;
const MAX_SEARCHED_LINES = 50_000;
const MAX_BLOCK_LINES = 100;
const MAX_ROWS = 400;
const MORE_LINES = 1000;
const CONTEXT_CHARS = 120;
const MAX_CHANGED_CHARS = 400;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {{value: string[], added?: boolean, removed?: boolean}} Block */
/** @typedef {{kind: 'same' | 'added' | 'removed', index: number, line: string, other?: string}} Line */
/** @typedef {{kind: 'gap', note: string, more?: () => Row[]}} Gap `more` returns the rows that replace it on request */
/** @typedef {Line | Gap} Row */

/**
 * @param {Bytes} before
 * @param {Bytes} after
 */
export function difference(before, after) {
    return guard([before, after], () => {
        if (before === after) {
            return html`<p class="value-text muted">The values are equal.</p>`;
        }
        const { lines: [old, now], binary, note } = split(before, after);
        return html`
            <div class="diff" tabindex="0" role="region" aria-label="Difference"
                >${table(layOut(compare(old, now)), binary)}</div>
            ${note ? html`<p class="hint">${note}</p>` : nothing}`;
    });
}

/**
 * The table draws itself again when the user opens a gap, so the page around it needs no state.
 *
 * @param {Row[]} rows
 * @param {boolean | undefined} binary
 */
function table(rows, binary) {
    const element = document.createElement('table');
    const open = (/** @type {Gap} */ gap) => {
        // The button that has the focus is about to be removed.
        element.parentElement?.focus({ preventScroll: true });
        rows.splice(rows.indexOf(gap), 1, ...gap.more?.() ?? []);
        draw();
    };
    const draw = () => render(repeat(rows, (row) => row, (row) => row.kind !== 'gap' ? lineRow(row, binary) : html`
        <tr class="gap"><td colspan="3">${!row.more ? row.note
            : html`<button type="button" class="button small"
                @click=${() => open(row)}>${row.note}</button>`}</td></tr>`), element);
    draw();
    return element;
}

/**
 * @param {Line} row
 * @param {boolean | undefined} binary
 */
function lineRow({ kind, index, line, other }, binary) {
    return html`
        <tr class=${kind}>
            <td>${binary ? offsetOf(index) : index + 1}</td>
            <td>${{ same: '', added: '+', removed: '−' }[kind]}</td>
            <td .style=${hanging(binary ? '' : line)}>${binary ? html`<span class="bytes">${hexRow(line)}</span>`
                : kind === 'same' ? multilineText(shortened(line, MAX_CHANGED_CHARS, 0)) : marked(line, other)}</td>
        </tr>`;
}

/**
 * Applies two edits of the same value.
 *
 * @param {Bytes} base
 * @param {Bytes} mine
 * @param {Bytes} theirs
 * @returns {Bytes | undefined} nothing if they change the same line, or insert lines at the other's change
 */
export function merge(base, mine, theirs) {
    let lines = base.split('\n');
    const edits = [mine, theirs].flatMap((value) => editsOf(compare(lines, value.split('\n'))))
        .sort((a, b) => b.from - a.from);
    for (const [at, { from, to, added }] of edits.entries()) {
        const later = edits[at - 1];
        if (later && (to > later.from || (to === later.from && (from === to || later.from === later.to)))) {
            return undefined;
        }
        lines = lines.slice(0, from).concat(added, lines.slice(to));
    }
    return lines.join('\n');
}

/** @param {Block[]} blocks */
function editsOf(blocks) {
    /** @type {{from: number, to: number, added: string[]}[]} */
    const edits = [];
    let at = 0;
    for (const { value, added, removed } of blocks) {
        const to = at + (added ? 0 : value.length);
        if ((added || removed) && value.length > 0) {
            const last = edits.at(-1)?.to === at ? edits.pop() : undefined;
            edits.push({ from: last?.from ?? at, to, added: (last?.added ?? []).concat(added ? value : []) });
        }
        at = to;
    }
    return edits;
}

/**
 * @param {Bytes} before
 * @param {Bytes} after
 * @returns {{lines: [string[], string[]], binary?: boolean, note?: string}}
 */
function split(before, after) {
    const [old, now] = [toText(before), toText(after)];
    if (old === undefined || now === undefined || old.includes('\0') || now.includes('\0')) {
        return { lines: [rowsOf(before), rowsOf(after)], binary: true };
    }
    const [oldJson, newJson] = [indentJson(old), indentJson(now)];
    if (oldJson && newJson && oldJson !== newJson) {
        return { lines: [oldJson.split('\n'), newJson.split('\n')], note: 'Compared as indented JSON.' };
    }
    // A carriage return is shown only if some line lacks one.
    const end = /(?<!\r)\n/.test(old) || /(?<!\r)\n/.test(now) ? '\n' : '\r\n';
    return { lines: [old ? old.split(end) : [], now ? now.split(end) : []] };
}

/**
 * If the values differ too much, everything between the first and the last difference counts as replaced.
 *
 * @param {string[]} old
 * @param {string[]} now
 * @returns {Block[]}
 */
function compare(old, now) {
    const [head, tail] = commonEnds(old, now);
    const [removed, added] = [old.slice(head, old.length - tail), now.slice(head, now.length - tail)];
    const middle = search(removed, added, MAX_EDITS)
        ?? [{ value: removed, removed: true }, { value: added, added: true }];
    return [{ value: old.slice(0, head) }, ...middle, { value: old.slice(old.length - tail) }];
}

/**
 * The library has no limit, so its comparator ends the search. N edits cost about N * N / 2 unequal comparisons.
 *
 * @param {string[]} removed
 * @param {string[]} added
 * @param {number} maxEdits
 * @returns {Block[] | undefined} nothing if they differ too much
 */
function search(removed, added, maxEdits) {
    const [a, b] = [removed.length, added.length];
    if (a === 0 || b === 0 || a + b > MAX_SEARCHED_LINES || Math.abs(a - b) > maxEdits) {
        return undefined;
    }
    const tooMany = new Error('Too many edits');
    let left = (maxEdits * maxEdits) / 2;
    const comparator = (/** @type {string} */ one, /** @type {string} */ other) => {
        if (one !== other && --left < 0) {
            throw tooMany;
        }
        return one === other;
    };
    try {
        return diffArrays(removed, added, { comparator });
    } catch (error) {
        if (error !== tooMany) {
            throw error;
        }
        return undefined;
    }
}

/**
 * @param {ArrayLike<string>} a
 * @param {ArrayLike<string>} b
 * @returns {[number, number]} how many elements are equal at the start, and at the end
 */
function commonEnds(a, b) {
    const shorter = Math.min(a.length, b.length);
    let head = 0;
    let tail = 0;
    while (head < shorter && a[head] === b[head]) {
        head++;
    }
    while (head + tail < shorter && a[a.length - 1 - tail] === b[b.length - 1 - tail]) {
        tail++;
    }
    return [head, tail];
}

/**
 * @param {Block[]} blocks
 * @param {number} from the first block to show
 * @returns {Row[]}
 */
function layOut(blocks, from = 0) {
    /** @type {Row[]} */
    const rows = [];
    let oldIndex = 0;
    let newIndex = 0;
    for (const [position, { value: lines, added, removed }] of blocks.entries()) {
        if (rows.length >= MAX_ROWS && position < blocks.length - 1) {
            return [...rows, { kind: 'gap', note: 'Show further differences', more: () => layOut(blocks, position) }];
        }
        const kind = added ? 'added' : removed ? 'removed' : 'same';
        const neighbour = blocks[position + (added ? -1 : 1)];
        const replaced = (added && neighbour?.removed) || (removed && neighbour?.added) ? neighbour?.value : undefined;
        const start = removed ? oldIndex : newIndex;
        /** @type {(first: number, end: number) => Line[]} */
        const slice = (first, end) => lines.slice(first, end)
            .map((line, at) => ({ kind, index: start + first + at, line, other: replaced?.[first + at] }));
        if (position >= from) {
            rows.push(...kind !== 'same' ? changedRows(slice, kind, 0, lines.length)
                : equalRows(slice, position === 0 ? 0 : CONTEXT_LINES,
                    position === blocks.length - 1 ? 0 : CONTEXT_LINES, lines.length));
        }
        oldIndex += added ? 0 : lines.length;
        newIndex += removed ? 0 : lines.length;
    }
    return rows;
}

/**
 * @param {(first: number, end: number) => Line[]} slice
 * @param {string} kind
 * @param {number} from the first line to show
 * @param {number} length of the block
 * @returns {Row[]}
 */
function changedRows(slice, kind, from, length) {
    const end = from + (from === 0 ? MAX_BLOCK_LINES : MORE_LINES);
    if (end >= length) {
        return slice(from, length);
    }
    const part = length - end > MORE_LINES ? `${number(MORE_LINES)} of ` : '';
    const note = `Show ${part}${count(length - end, `more ${kind} line`)}`;
    return [...slice(from, end), { kind: 'gap', note, more: () => changedRows(slice, kind, end, length) }];
}

/**
 * @param {(first: number, end: number) => Line[]} slice
 * @param {number} head the number of lines to show at the start
 * @param {number} tail the number of lines to show at the end
 * @param {number} length of the block
 * @returns {Row[]}
 */
function equalRows(slice, head, tail, length) {
    const skipped = length - head - tail;
    return skipped <= 1 ? slice(0, length)
        : [...slice(0, head), { kind: 'gap', note: count(skipped, 'equal line') }, ...slice(length - tail, length)];
}

/**
 * Marks the parts of a line that differ from the line on the other side, and shortens a long line around them.
 *
 * @param {string} line
 * @param {string | undefined} other
 */
function marked(line, other) {
    if (other === undefined) {
        return folded(line);
    }
    const [head, tail] = commonEnds(line, other);
    const start = wordBoundary(line, head, -1);
    const end = wordBoundary(line, line.length - tail, 1);
    return [
        multilineText(shortened(line.slice(0, start), 0, CONTEXT_CHARS)),
        markedWords(line.slice(start, end), other.slice(start, other.length - (line.length - end))),
        multilineText(shortened(line.slice(end), CONTEXT_CHARS, 0)),
    ];
}

/**
 * A long part may have several changes with much equal text between them.
 *
 * @param {string} part
 * @param {string} other
 */
function markedWords(part, other) {
    const words = (/** @type {string} */ text) => text.match(/[\p{L}\p{N}_]{1,1000}|[^]/gu) ?? [];
    const long = Math.max(part.length, other.length) > MAX_CHANGED_CHARS;
    const blocks = (long && search(words(part), words(other), MAX_WORD_EDITS)) || [{ value: [part], removed: true }];
    return blocks.filter(({ added }) => !added).map(({ value, removed }) => removed
        ? html`<mark>${folded(value.join(''))}</mark>`
        : multilineText(shortened(value.join(''), CONTEXT_CHARS, CONTEXT_CHARS)));
}

/**
 * Shows both ends of a long changed text, and the rest on request.
 *
 * @param {string} text
 */
function folded(text) {
    if (text.length <= MAX_CHANGED_CHARS) {
        return multilineText(text);
    }
    const [first, rest, last] = cut(text, CONTEXT_CHARS, CONTEXT_CHARS);
    const fill = (/** @type {{target: Element}} */ { target }) =>
        render(multilineText(rest), find(target, 'span', HTMLElement));
    return [multilineText(first), keyed(rest, html`<details @toggle=${fill}
        ><summary>${count(rest.length, 'more character')}</summary><span></span></details>`), multilineText(last)];
}

/**
 * Moves a position to the edge of a short word, and out of a surrogate pair.
 *
 * @param {string} line
 * @param {number} from
 * @param {1 | -1} step
 */
function wordBoundary(line, from, step) {
    let at = from;
    while (Math.abs(at - from) < 16 && /\w/.test(line.charAt(step < 0 ? at - 1 : at))) {
        at += step;
    }
    return /[\udc00-\udfff]/.test(line.charAt(at)) ? at + step : at;
}

/**
 * Leaves out the middle of a text that has not changed.
 *
 * @param {string} text
 * @param {number} head
 * @param {number} tail
 */
function shortened(text, head, tail) {
    if (text.length <= head + tail + 1) {
        return text;
    }
    const [first, , last] = cut(text, head, tail);
    return `${first}…${last}`;
}

/**
 * Splits a text into its start, its middle and its end, but never within a surrogate pair.
 *
 * @param {string} text
 * @param {number} head
 * @param {number} tail
 */
function cut(text, head, tail) {
    const [from, to] = [head, text.length - tail].map((at) => /[\udc00-\udfff]/.test(text.charAt(at)) ? at - 1 : at);
    return [text.slice(0, from), text.slice(from, to), text.slice(to)];
}
