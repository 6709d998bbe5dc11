// The element <code-field>: CodeMirror with line numbers. It draws only the visible lines, so it suits large values.
import { history, historyKeymap, indentLess, indentMore, standardKeymap } from '../lib/codemirror__commands.js';
import { openSearchPanel, search, searchKeymap } from '../lib/codemirror__search.js';
import { Compartment, countColumn, EditorState } from '../lib/codemirror__state.js';
import { Decoration, EditorView, highlightSpecialChars, keymap, lineNumbers } from '../lib/codemirror__view.js';

const TAB_SIZE = 4;
/** A deeper indentation would leave no width for the text on a narrow screen. */
const MAX_HANGING_COLUMNS = 24;

const THEME = EditorView.theme({
    '&': { height: '100%', maxHeight: 'inherit' },
    '&.cm-focused': { outline: 'none' },
    '.cm-scroller': { overflow: 'auto', fontFamily: 'inherit', lineHeight: 'inherit' },
    '.cm-content, .cm-gutter': { minHeight: 'var(--field-height)' },
    '.cm-content': { paddingBlock: 'var(--space-2)', caretColor: 'var(--text)' },
    '.cm-line': { paddingInline: 'calc(var(--space-2) + var(--hanging, 0ch)) var(--space-2)' },
    '.cm-line.hanging': { textIndent: 'calc(-1 * var(--hanging))' },
    '.cm-line.problem': { background: 'var(--warn-soft)', boxShadow: 'inset 2px 0 var(--warn)' },
    '.cm-gutters': { border: 'none', background: 'var(--surface-muted)', color: 'var(--text-muted)' },
    '.cm-lineNumbers .cm-gutterElement': { minWidth: '2.5rem', paddingInline: 'var(--space-2)' },
    '.cm-panels': { background: 'var(--surface-muted)', color: 'var(--text)', fontFamily: 'var(--font)', zIndex: 1 },
    '.cm-panels.cm-panels-top': { borderColor: 'var(--border)' },
    '.cm-textfield, .cm-button, .cm-button:active': {
        border: '1px solid var(--border-strong)', borderRadius: 'var(--radius)',
        background: 'var(--surface)', color: 'inherit', font: 'inherit',
    },
    '.cm-panel.cm-search label': { fontSize: 'inherit' },
    '.cm-searchMatch': { background: 'var(--accent-soft)' },
    '.cm-searchMatch-selected': { outline: '1px solid var(--accent)' },
    '.cm-specialChar': { background: 'var(--warn-soft)', color: 'var(--warn)' },
});

/** A wrapped line continues below its first character, because indentation has a meaning in YAML. */
const HANGING_INDENTATION = EditorView.decorations.of(({ viewportLineBlocks, state }) =>
    Decoration.set(viewportLineBlocks.flatMap(({ from, to }) => {
        const start = state.sliceDoc(from, Math.min(to, from + MAX_HANGING_COLUMNS));
        const columns = Math.min(countColumn(indentationOf(start), TAB_SIZE), MAX_HANGING_COLUMNS);
        const attributes = { style: `--hanging: ${columns}ch` };
        return columns === 0 ? [] : [Decoration.line({ class: 'hanging', attributes }).range(from)];
    })));

// If a key arrives together with a scroll event, CodeMirror would leave the cursor before the typed character.
const TYPING = EditorView.inputHandler.of(({ state, dispatch, compositionStarted }, from, to, text) => {
    const typed = !compositionStarted && from === state.selection.main.from && to === state.selection.main.to;
    if (typed) {
        dispatch(state.update(state.replaceSelection(text), { scrollIntoView: true, userEvent: 'input.type' }));
    }
    return typed;
});

// Tab is not bound, so that it moves the focus as in every other field.
const KEYS = keymap.of([
    { key: 'Enter', run: breakLine, shift: breakLine },
    { key: 'Mod-]', run: indentMore },
    { key: 'Mod-[', run: indentLess },
    ...standardKeymap,
    ...historyKeymap,
    ...searchKeymap,
]);

/** @typedef {{label: string, readOnly: boolean, problemLine: number | undefined}} Options */

/** Fires `edit` when its text has changed. */
export class CodeField extends HTMLElement {
    /** The text that the field starts with. */
    initial = '';
    /** @type {Options} */
    #options = { label: '', readOnly: false, problemLine: undefined };
    #configured = new Compartment();
    /** @type {EditorView | undefined} */
    #view;
    // In a shadow root, CodeMirror needs no <style> element, which the content security policy forbids.
    #root = this.attachShadow({ mode: 'open' });

    get value() {
        return this.#view?.state.doc.toString() ?? this.initial;
    }

    /** @param {Options} options */
    set options(options) {
        if (JSON.stringify(options) !== JSON.stringify(this.#options)) {
            this.#options = options;
            this.#view?.dispatch({ effects: this.#configured.reconfigure(extensionsOf(options)) });
        }
    }

    connectedCallback() {
        this.#view = new EditorView({
            doc: this.initial,
            root: this.#root,
            parent: this.#root,
            extensions: [
                THEME, TYPING, KEYS, HANGING_INDENTATION, EditorView.lineWrapping, EditorState.tabSize.of(TAB_SIZE),
                lineNumbers(), history(), search({ top: true }), highlightSpecialChars({ addSpecialChars: /\u00a0/ }),
                this.#configured.of(extensionsOf(this.#options)),
                EditorView.updateListener.of(({ docChanged }) => docChanged && this.dispatchEvent(new Event('edit'))),
            ],
        });
    }

    disconnectedCallback() {
        this.initial = this.value;
        this.#view?.destroy();
        this.#view = undefined;
    }

    /** @override */
    focus() {
        this.#view?.focus();
    }

    search() {
        if (this.#view) {
            openSearchPanel(this.#view);
        }
    }

    /** @param {{line: number, column: number}} place counted from 1 */
    moveTo({ line, column }) {
        if (this.#view) {
            const { from, to } = lineOf(this.#view.state, line);
            const anchor = Math.min(from + Math.max(0, column - 1), to);
            this.#view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: 'center' }) });
            this.focus();
        }
    }
}

customElements.define('code-field', CodeField);

/** @param {Options} options */
function extensionsOf({ label, readOnly, problemLine }) {
    return [
        EditorState.readOnly.of(readOnly),
        EditorView.contentAttributes.of({ 'aria-label': label, 'aria-invalid': String(problemLine !== undefined) }),
        problemLine === undefined ? [] : EditorView.decorations.compute(['doc'], (state) =>
            Decoration.set(Decoration.line({ class: 'problem' }).range(lineOf(state, problemLine).from))),
    ];
}

/**
 * @param {EditorState} state
 * @param {number} number may be past the end, if the text has changed since it was checked
 */
function lineOf({ doc }, number) {
    return doc.line(Math.min(number, doc.lines));
}

/** @param {string} line */
function indentationOf(line) {
    return /^[ \t]*/.exec(line)?.[0] ?? '';
}

/**
 * Repeats the indentation before the cursor. CodeMirror's own commands also remove or double spaces beside it.
 *
 * @param {EditorView} view
 */
function breakLine({ state, dispatch }) {
    if (!state.readOnly) {
        const { from } = state.selection.main;
        const indentation = indentationOf(state.sliceDoc(state.doc.lineAt(from).from, from));
        dispatch(state.update(state.replaceSelection(`\n${indentation}`),
            { scrollIntoView: true, userEvent: 'input' }));
    }
    return true;
}
