// The parts of lit-html that the console uses. None of them turns a string into markup.
export { html, nothing, render, svg } from '../lib/lit-html/lit-html.js';
export { guard } from '../lib/lit-html/directives/guard.js';
export { keyed } from '../lib/lit-html/directives/keyed.js';
export { live } from '../lib/lit-html/directives/live.js';
export { repeat } from '../lib/lit-html/directives/repeat.js';

/**
 * @template {Element} T
 * @param {ParentNode} parent
 * @param {string} selector
 * @param {new () => T} type
 * @returns {T} the first match, which must exist
 */
export function find(parent, selector, type) {
    const element = parent.querySelector(selector);
    if (!(element instanceof type)) {
        throw new TypeError(`No ${type.name} matches ${selector}`);
    }
    return element;
}
