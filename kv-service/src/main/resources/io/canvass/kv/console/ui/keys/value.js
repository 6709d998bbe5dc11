// Shows a value as text, JSON or bytes. A large value is shown in parts.
import { toArray, toText } from '../core/bytes.js';
import { bytes as size, number } from '../core/format.js';
import { guard, html, nothing } from '../core/html.js';
import { icon } from '../parts/icons.js';
import { pager } from '../parts/store.js';
import { hanging, multilineText } from '../parts/text.js';
import { toast } from '../parts/toast.js';
import { BYTES_PER_ROW, hexRow, indentJson, offsetOf, rowsOf } from './formats.js';
import { formatOf } from './syntax.js';
import { asPlainText } from './typing.js';

const CHARS_PER_PART = 50_000;
const BYTES_PER_PART = 4096;
const MAX_NUMBERED_LINES = 5000;
/** A comment line, or a name with its indentation. */
const YAML_START = /^ *#.*|^[ -]{0,200}\w[\w./-]*:(?=\s|$)/;
const JSON_COLOURS = /("[^"\\\n]*(?:\\.[^"\\\n]*)*"?:?|(?<=[ \n])(?:-?\d[\d.eE+-]*|true|false|null))/;

/** @typedef {import('../core/bytes.js').Bytes} Bytes */
/** @typedef {'Text' | 'JSON' | 'Bytes'} Format */

export class ValueView {
    /** @type {Format | undefined} */
    #chosen;
    #part = 0;
    #shown = describe('');
    #key;
    #draw;

    /**
     * @param {Bytes} key
     * @param {() => void} draw
     */
    constructor(key, draw) {
        this.#key = key;
        this.#draw = draw;
    }

    /** @param {Bytes} value */
    view(value) {
        if (value !== this.#shown.value) {
            this.#shown = describe(value);
        }
        const { contents, best, notes } = this.#shown;
        const format = this.#chosen && contents[this.#chosen] !== undefined ? this.#chosen : best;
        return html`
            <div class="stack">
                <div class="row spread">
                    <div class="segmented" role="group" aria-label="Format">${/** @type {Format[]} */ (['Text', 'JSON', 'Bytes']).map((name) => html`
                        <button type="button" aria-pressed=${name === format} ?disabled=${contents[name] === undefined}
                            @click=${() => this.#choose(name, 0)}>${name}</button>`)}
                    </div>
                    <div class="row">
                        <span class="hint">${notes.join(' · ')}</span>
                        ${contents.Text !== undefined && navigator.clipboard ? html`
                            <button type="button" class="button small quiet copy" @click=${() => copy(value)}>${icon('copy')}Copy</button>` : nothing}
                        <button type="button" class="button small quiet" @click=${() => download(this.#key, value)}>${icon('download')}Download</button>
                    </div>
                </div>
                ${this.#content(format, contents[format] ?? '')}
            </div>`;
    }

    /**
     * @param {Format} format
     * @param {string} content
     */
    #content(format, content) {
        if (content === '') {
            return html`<p class="value-text muted">The value is empty.</p>`;
        }
        const length = format === 'Bytes' ? BYTES_PER_PART : CHARS_PER_PART;
        const last = Math.ceil(content.length / length) - 1;
        const part = Math.min(this.#part, last);
        const show = () => format === 'Bytes' ? dump(content, part)
            : format === 'JSON' ? coloured(textPart(content, part))
            : numbered(content, part, formatOf(this.#key, content) === 'YAML' ? colouredYaml : multilineText);
        /** @param {number} to */
        const go = (to) => to === part || to < 0 || to > last ? undefined : () => this.#choose(format, to);
        return html`
            <pre class="value-text" data-format=${format} tabindex="0" role="region" aria-label="Content">${guard([content, format, part], show)}</pre>
            ${last === 0 ? nothing : pager(`Part ${number(part + 1)} of ${number(last + 1)}`,
                [['First', go(0)], ['Previous', go(part - 1)], ['Next', go(part + 1)], ['Last', go(last)]])}`;
    }

    /**
     * @param {Format} format
     * @param {number} part
     */
    #choose(format, part) {
        this.#chosen = format;
        this.#part = part;
        this.#draw();
    }
}

/** @param {Bytes} value */
function describe(value) {
    const plain = asPlainText(value);
    const text = plain?.text ?? toText(value);
    const json = text && indentJson(text);
    /** @type {Format} */
    const best = json ? 'JSON' : text === undefined || text.includes('\0') ? 'Bytes' : 'Text';
    const notes = [size(value.length), text === undefined && 'not UTF-8', plain?.crlf && 'CRLF', plain?.bom && 'BOM',
        plain?.text.startsWith(' ') && 'starts with a space', plain?.text.endsWith(' ') && 'ends with a space'].filter(Boolean);
    return { value, contents: { Text: text, JSON: json || undefined, Bytes: value }, best, notes };
}

/**
 * @param {string} text
 * @param {number} part
 */
function textPart(text, part) {
    /** @param {number} at moved past the second half of a surrogate pair */
    const boundary = (at) => /[\udc00-\udfff]/.test(text.charAt(at)) ? at + 1 : at;
    return text.slice(boundary(part * CHARS_PER_PART), boundary((part + 1) * CHARS_PER_PART));
}

/**
 * @param {Bytes} value
 * @param {number} part
 */
function dump(value, part) {
    const start = part * BYTES_PER_PART;
    return rowsOf(value.slice(start, start + BYTES_PER_PART))
        .map((row, index) => html`<span class="muted">${offsetOf(start / BYTES_PER_ROW + index)}</span>  ${hexRow(row)}${'\n'}`);
}

/**
 * @param {string} text
 * @param {number} part
 * @param {(line: string) => unknown} show
 */
function numbered(text, part, show) {
    const lines = textPart(text, part).split(/(?<=\n)/);
    const first = text.slice(0, part * CHARS_PER_PART).split('\n').length;
    return lines.length < 2 || lines.length > MAX_NUMBERED_LINES ? multilineText(lines.join(''))
        : lines.map((line, at) =>
            html`<span class="line" data-number=${first + at} .style=${hanging(line)}>${show(line)}</span>`);
}

/** @param {string} line */
function colouredYaml(line) {
    const start = YAML_START.exec(line)?.[0] ?? '';
    const kind = start.includes('#') ? 'muted' : 'yaml-name';
    return html`<span class=${kind}>${multilineText(start)}</span>${multilineText(line.slice(start.length))}`;
}

/** @param {string} json */
function coloured(json) {
    return json.split(JSON_COLOURS).map((piece, index) => {
        const kind = index % 2 === 0 ? 'muted' : piece.endsWith(':') ? 'json-name' : piece.startsWith('"') ? 'json-string' : 'json-literal';
        return html`<span class=${kind}>${multilineText(piece)}</span>`;
    });
}

/** @param {Bytes} value */
function copy(value) {
    navigator.clipboard.writeText(toText(value) ?? '').then(() => toast('Copied the value'), () => toast('The browser refused to copy'));
}

/**
 * @param {Bytes} key
 * @param {Bytes} value
 */
function download(key, value) {
    const anchor = document.createElement('a');
    anchor.download = toText(key.slice(key.lastIndexOf('/') + 1)) || 'value';
    anchor.href = URL.createObjectURL(new Blob([toArray(value)], { type: 'application/octet-stream' }));
    anchor.click();
    setTimeout(() => URL.revokeObjectURL(anchor.href), 60_000);
}
